using System.Text;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>A node freezes in the middle of a request, and resumes after another node has read its key from the store.</summary>
public sealed class FrozenOwnerTests
{
    private const string Key = "anna";

    [Fact]
    public void FrozenOwner_AfterItsSuccessorHasRead_CannotChangeTheState() =>
        Assert.Equal("Unknown, and change 0 is read", Run(Safeguards.All));

    [Fact]
    public void FrozenOwner_WithoutClaimCheck_CommitsAndItsSuccessorReadsStaleState() =>
        Assert.Equal("Replied, and change 0 is read", Run(Safeguards.All.Without(Safeguard.CheckClaim)));

    /// <summary>Returns the outcome of the call to the frozen node, and the result of a later read on the other node.</summary>
    private static string Run(Safeguards safeguards)
    {
        var result = "";
        var thread = new Thread(() => result = RunOnCurrentThread(safeguards)); // has no synchronization context
        thread.Start();
        thread.Join();
        return result;
    }

    private static string RunOnCurrentThread(Safeguards safeguards)
    {
        var trace = new Trace(isOn: false);
        var world = new World(1, trace);
        trace.World = world;
        AccountService.Enter(new Surroundings(world));
        var server = new StoreServer(world, safeguards);
        var (transfer, reader) = (new Answer(), new Answer());
        var transferring = CreateLetter("transfer", """{"number":100,"receiver":"ben","cents":1}"""); // takes 100 ms
        var reading = CreateLetter("changes", "");
        world.After(TimeSpan.Zero, () =>
        {
            var (first, second) = (NewNode("node1"), NewNode("node2"));
            At(0, first, () => first.Accept(transferring, transfer));
            world.After(TimeSpan.FromMilliseconds(50), first.Freeze);
            At(60, second, () => second.Accept(reading, new Answer())); // the first reader claims nothing
            At(80, second, () => second.Accept(reading, new Answer()));
            world.After(TimeSpan.FromMilliseconds(200), first.Resume);
            At(400, second, () => second.Accept(reading, reader));
        });
        world.RunUntil(TimeSpan.FromMilliseconds(600));
        Assert.Empty(world.Faults);
        return $"{transfer.Given.Outcome}, and change {Encoding.UTF8.GetString(reader.Given.Payload.Span)} is read";

        BankNode NewNode(string name)
        {
            var node = new BankNode(
                world,
                BankNode.NewMember(name, 1),
                server,
                safeguards,
                () => MeshView.Empty,
                (_, _) => Task.CompletedTask);
            node.Renew(TimeSpan.FromMinutes(1));
            node.Gain(Key);
            return node;
        }

        static void At(int milliseconds, BankNode node, Action work) => node.Schedule(TimeSpan.FromMilliseconds(milliseconds), work);
    }

    private static Letter CreateLetter(string method, string arguments) => new(
        Key, TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments)), Id: null, MayHaveRun: false, TimeSpan.FromSeconds(5));

    private sealed class Answer : IReplySink
    {
        public AttemptReply Given { get; private set; }

        public void Reply(ulong id, in AttemptReply answer) => Given = answer;
    }
}
