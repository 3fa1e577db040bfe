using System.Diagnostics;
using Mesh.Faults.Databases;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Faults of one replica after a claim or a commit is stored, and before the take behind it is answered.</summary>
internal static class TakeScenarios
{
    /// <summary>More than a first batch, so that messages wait behind the marked messages.</summary>
    private const int MessagesPerCall = 60;

    private const double WaitSeconds = 120;

    internal static Scenario[] All { get; } =
    [
        new("63", "takes behind claims and commits: the connection is cut", Tier.Night, Needs.Postgres, run => RunAsync(run, kills: false)),
        new("63b", "takes behind claims and commits: the node is killed", Tier.Night, Needs.Postgres, run => RunAsync(run, kills: true)),
    ];

    private static async Task RunAsync(ScenarioContext context, bool kills)
    {
        context.IsReplicaMode = true;
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var relay = context.DisposeAtEnd(new DatabaseRelay(context.OwnAddress.Host, database.Socket));
        var cluster = await context.StartAsync(1, setUp: (setup, _) =>
            (setup with { Variables = setup.Variables.SetItem(NumberList.Variable, "on") }).WithStore(relay.ConnectionString));
        var trap = new TakeTrap(database, relay);
        await trap.InstallAsync();
        using var caller = new RepeatingCaller([cluster[1].Address.Gateway]);
        var stage = new Stage(context, cluster, database, trap, caller);
        foreach (var carrier in Enum.GetValues<TakeCarrier>())
        {
            await stage.InterruptAsync(carrier, rollsBack: false, kills);
            if (!kills) // without the marks, a kill is the same as after any commit
            {
                await stage.InterruptAsync(carrier, rollsBack: true, kills);
            }
        }

        await stage.CheckAsync();
    }

    /// <summary>One sender numbers its messages from 0. Each round has a new receiver, whose key is its first number.</summary>
    private sealed class Stage(ScenarioContext context, Cluster cluster, ScenarioDatabase database, TakeTrap trap, RepeatingCaller caller)
    {
        private int _sent;

        internal async Task InterruptAsync(TakeCarrier carrier, bool rollsBack, bool kills)
        {
            await trap.SetAsync(carrier, rollsBack);
            var (receiver, sending) = await SendUntilCaughtAsync(carrier);
            await CheckMarksAsync(carrier, rollsBack);
            if (kills)
            {
                await context.KillAsync(cluster[1]);
            }

            trap.DropAnswer();
            if (kills)
            {
                await cluster[1].StartAsync();
            }

            await sending;
            await SendAsync(receiver); // these messages must not overtake the marked messages
            _ = await Mailboxes.SettleAsync(context, database.AskAsync, BacklogStage.WaitingMessages, WaitSeconds)
                ?? throw new TimeoutException($"Messages still wait after the fault at {carrier}.");
        }

        internal async Task CheckAsync()
        {
            await CheckNumbersAsync("each call of the sender takes effect once", $"key = '{TakeTrap.SenderKey}'");
            await CheckNumbersAsync("each message takes effect once, and in order", $"key <> '{TakeTrap.SenderKey}'");
            await Mailboxes.PromiseNoneParkedAsync(context, database.AskAsync);
        }

        /// <summary>A node takes ahead only if the key can start at once, so reaching a take can need several rounds.</summary>
        private async Task<(string Receiver, Task Sending)> SendUntilCaughtAsync(TakeCarrier carrier)
        {
            var watch = Stopwatch.StartNew();
            while (watch.Elapsed.TotalSeconds < WaitSeconds)
            {
                var receiver = $"{_sent:D6}";
                if (carrier != TakeCarrier.Claim)
                {
                    await CallAsync(receiver, "load", new { });
                }

                var sending = SendAsync(receiver);
                while (!sending.IsCompleted || await database.AskAsync(BacklogStage.WaitingMessages) != 0)
                {
                    if (trap.HasCaught)
                    {
                        return (receiver, sending);
                    }

                    await context.DelayAsync(0.02);
                }

                await sending;
                await context.DelayAsync(0.25);
            }

            throw new TimeoutException($"No take followed a {carrier} within {WaitSeconds} s.");
        }

        private async Task CheckMarksAsync(TakeCarrier carrier, bool rollsBack)
        {
            const string RunningTakes =
                "select count(*) from pg_locks where relation = 'trap_hits'::regclass"; // nextval keeps its lock until the take ends
            await Mailboxes.SettleAsync(context, database.AskAsync, RunningTakes, WaitSeconds);
            var waiting = await database.AskAsync(BacklogStage.WaitingMessages);
            var marked = await database.AskAsync("select count(*) from mesh_message where state = 'running'");
            context.Promise(
                $"{carrier}: the unanswered take is {(rollsBack ? "rolled back" : "stored")}",
                waiting > 0 && (rollsBack ? marked == 0 : marked > 0),
                $"{marked} of {waiting} messages marked");
        }

        private async Task CheckNumbersAsync(string promise, string condition)
        {
            var text = await database.ReadTextAsync($"""
                select concat(string_agg(number, ' ' order by key, place))
                  from mesh_state, json_array_elements_text(state->'all') with ordinality as stored(number, place)
                 where service = '{NumberList.Name}' and {condition}
                """);
            var numbers = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            var misplaced = numbers.Where((number, index) => int.Parse(number, null) != index).Count();
            context.Promise(
                promise, numbers.Length == _sent && misplaced == 0, $"{numbers.Length} of {_sent} numbers, {misplaced} misplaced");
        }

        private Task SendAsync(string receiver)
        {
            var first = _sent;
            _sent += MessagesPerCall;
            return CallAsync(TakeTrap.SenderKey, "send", new { receiver, first, count = MessagesPerCall });
        }

        private async Task CallAsync(string key, string method, object arguments)
        {
            var result = await caller.CallAsync(new(NumberList.Name, key, method, arguments) { Id = $"{method}-{_sent}" });
            if (!result.IsReplied)
            {
                throw new InvalidOperationException($"Failed to call {method} of {key}: {result.Code ?? caller.FirstUnwanted}");
            }
        }
    }
}
