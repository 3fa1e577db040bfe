using System.Text;
using System.Text.Json;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>
/// Two nodes send transfers to one account, and something happens to that account while a take ahead is in flight. No sweep runs, so a
/// lost notification leaves a message behind.
/// </summary>
public sealed class TakeAheadTests
{
    private static readonly SeedRange Seeds = new(1, 12);

    public enum Carrier
    {
        Claim,
        OwnCommit,
        SendersCommit,
    }

    private enum Incident
    {
        None,
        Move,
        Passivation,
        Call,
        Kill,
        LostConnection,
        DatabaseCrash,
        DatabaseCrashAfterReply,
    }

    public static TheoryData<Carrier> Carriers { get; } = new(Enum.GetValues<Carrier>());

    [Theory]
    [MemberData(nameof(Carriers))]
    public void TakeAhead_GracefulIncident_DeliversOnceInOrderWithoutSuspects(Carrier carrier) => Assert.All(
        [Incident.None, Incident.Move, Incident.Passivation, Incident.Call],
        incident => Assert.All(Seeds.All, seed => Assert.Equal(0, RunAndCountSuspects(seed, carrier, incident, Safeguards.All))));

    [Theory]
    [MemberData(nameof(Carriers))]
    public void TakeAhead_AnswerIsLost_DeliversOnceInOrder(Carrier carrier) => Assert.All(
        [Incident.LostConnection, Incident.DatabaseCrash],
        incident => Assert.All(Seeds.All, seed => RunAndCountSuspects(seed, carrier, incident, Safeguards.All)));

    [Theory]
    [MemberData(nameof(Carriers))]
    public void TakeAhead_KeyMovesWithoutReleasingIt_LeavesSuspects(Carrier carrier) => Assert.Contains(
        Seeds.All,
        seed => RunAndCountSuspects(seed, carrier, Incident.Move, Safeguards.All.Without(Safeguard.ReleasePrefetchedMessages)) > 0);

    [Theory]
    [MemberData(nameof(Carriers))]
    public void TakeAhead_NodeIsKilled_NextOwnerRunsTheSuspectsOnceInOrder(Carrier carrier) =>
        Assert.All(Seeds.All, seed => Assert.NotEqual(0, RunAndCountSuspects(seed, carrier, Incident.Kill, Safeguards.All)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Transfer_DatabaseCrashesAfterTheReply_SurvivesOnlyIfTheTakeIsSeparate(bool separateTakes)
    {
        var safeguards = separateTakes ? Safeguards.All : Safeguards.All.Without(Safeguard.SeparateTakes);

        var runs = Seeds.All.Select(seed => Run(seed, Carrier.SendersCommit, Incident.DatabaseCrashAfterReply, safeguards));

        Assert.Equal(separateTakes, runs.All(run => run.Acknowledged.All(run.Read("ben").Received.Contains)));
    }

    private static Scenario Run(ulong seed, Carrier carrier, Incident incident, Safeguards safeguards)
    {
        var run = new Scenario(seed, carrier, incident, safeguards);
        var thread = new Thread(run.Run); // has no synchronization context
        thread.Start();
        thread.Join();

        Assert.Empty(run.World.Faults);
        Assert.True(run.HasOverlapped);
        return run;
    }

    private static long RunAndCountSuspects(ulong seed, Carrier carrier, Incident incident, Safeguards safeguards)
    {
        var run = Run(seed, carrier, incident, safeguards);
        var (local, remote, received) = (run.Read("anna").Sent, run.Read("carl").Sent, run.Read("ben").Received);
        var localTransfers = incident == Incident.Kill ? local.Count : Scenario.TransfersOfEachSender; // the sender ends with its node
        Assert.Equal(localTransfers + Scenario.TransfersOfEachSender, received.Count);
        Assert.All(run.Acknowledged, number => Assert.Contains(number, received));
        Assert.Equal(local, received.Where(local.Contains));
        Assert.Equal(remote, received.Where(remote.Contains));
        return run.Nodes.Sum(node => node.Store.Get<Suspects>().TotalRuns);
    }

    private sealed class Scenario(ulong seed, Carrier carrier, Incident incident, Safeguards safeguards)
    {
        public const int TransfersOfEachSender = 20;

        private StoreServer _server = null!;
        private BankNode? _owner; // the node that owns the receiver's key
        private int _takes;

        public World World { get; private set; } = null!;

        public List<BankNode> Nodes { get; } = [];

        public List<int> Acknowledged { get; } = [];

        public bool HasOverlapped { get; private set; }

        public Account Read(string key) =>
            JsonSerializer.Deserialize<Account>(_server.Tables.Read(new(BankNode.Service, key))!.Stored.State, ContractJson.Options)!;

        public void Run()
        {
            World = new(seed, new Trace(isOn: false));
            World.Trace.World = World;
            AccountService.Enter(new Surroundings(World));
            _server = new(World, safeguards) { OnTakenAhead = OnTakenAhead };
            World.After(TimeSpan.Zero, () =>
            {
                StartSender("anna", firstNumber: 1);
                StartSender("carl", firstNumber: 3);
            });

            // A backlog of several batches forms while the receiver has no owner.
            World.After(TimeSpan.FromMilliseconds(carrier == Carrier.OwnCommit ? 700 : 1), () => GiveReceiverTo(Nodes[0]));
            World.RunUntil(TimeSpan.FromSeconds(5));
        }

        private static void Call(BankNode node, string key, string method, string arguments, Action<Outcome>? onAnswer = null) =>
            Send(node, key, TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments)), onAnswer ?? (_ => { }));

        private static void Send(BankNode node, string key, ReadOnlyMemory<byte> payload, Action<Outcome> onAnswer) => node.Schedule(
            TimeSpan.Zero, () => node.Accept(new(key, payload, Id: null, MayHaveRun: false, TimeSpan.FromSeconds(5)), new Sink(onAnswer)));

        private void StartSender(string key, int firstNumber)
        {
            var member = BankNode.NewMember($"node{Nodes.Count + 1}", 1);
            var node = new BankNode(World, member, _server, safeguards, () => MeshView.Empty, (sender, _) => NotifyAsync(sender));
            Nodes.Add(node);
            node.Renew(TimeSpan.FromMinutes(1));
            node.Gain(key);
            Call(node, key, "charge", """{"number":0}"""); // syncs the claim, so that a crash of the database fails no transfer
            for (var index = 0; index < TransfersOfEachSender; index++)
            {
                var number = firstNumber + (20 * index);
                var arguments = $$"""{"number":{{number}},"receiver":"ben","cents":1}""";
                var time = TimeSpan.FromMilliseconds(50 * (index + 1)) + World.Random.Seconds(0, 0.008);
                World.After(time, () => Call(node, key, "transfer", arguments, outcome => OnTransferAnswered(number, outcome)));
            }
        }

        /// <summary>Retries a notification until the receiver's owner has handled it, as the router does.</summary>
        private Task NotifyAsync(BankNode sender)
        {
            var done = new TaskCompletionSource();
            Attempt();
            return done.Task;

            void Attempt() => Send(
                _owner ?? sender,
                "ben",
                KeyCalls.Mail,
                outcome => sender.Schedule(TimeSpan.FromMilliseconds(2), outcome == Outcome.Replied ? done.SetResult : Attempt));
        }

        private void OnTransferAnswered(int number, Outcome outcome)
        {
            if (outcome == Outcome.Replied)
            {
                Acknowledged.Add(number);
            }

            if (incident == Incident.DatabaseCrashAfterReply && HasOverlapped && _server.Starts == 0)
            {
                _server.Crash();
                _server.Start();
            }
        }

        private void GiveReceiverTo(BankNode node)
        {
            node.Gain("ben");
            _owner = node;
        }

        private void OnTakenAhead(MailboxTake take, IReadOnlyList<StoredMessage> batch)
        {
            var ownCarrier = ++_takes == 1 ? Carrier.Claim : Carrier.OwnCommit;
            if (!HasOverlapped && batch.Count > 0 && carrier == (take.WakesKey ? Carrier.SendersCommit : ownCarrier))
            {
                HasOverlapped = true;
                if (incident == Incident.DatabaseCrashAfterReply)
                {
                    return; // during a delay, the other sender's commit would sync this one
                }

                _server.HoldAnswers(Nodes[0], World.Random.SecondsByScale(0.0001, 1.5));
                Nodes[0].Schedule(TimeSpan.Zero, () => _ = CauseIncidentAsync());
            }
        }

        private async Task CauseIncidentAsync()
        {
            switch (incident)
            {
                case Incident.Move:
                    await Nodes[0].LoseAsync("ben");
                    GiveReceiverTo(Nodes[1]);
                    break;
                case Incident.Passivation:
                    Nodes[0].StopIdle();
                    break;
                case Incident.Call:
                    Call(Nodes[0], "ben", "remind", """{"number":7,"milliseconds":0}""");
                    break;
                case Incident.Kill:
                    Nodes[0].Dispose();
                    GiveReceiverTo(Nodes[1]);
                    World.After(TimeSpan.FromSeconds(2), () => _ = NotifyAsync(Nodes[1])); // replaces the sweep
                    break;
                case Incident.LostConnection:
                    _server.Cut();
                    break;
                case Incident.DatabaseCrash:
                    _server.Crash();
                    _server.Start();
                    break;
            }
        }
    }

    private sealed class Sink(Action<Outcome> onAnswer) : IReplySink
    {
        public void Reply(ulong id, in AttemptReply answer) => onAnswer(answer.Outcome);
    }
}
