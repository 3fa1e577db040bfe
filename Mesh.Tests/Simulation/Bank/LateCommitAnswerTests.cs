using System.Text;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>The database stores a transfer, but its answer to the sender's node is late. Random runs meet this case too rarely.</summary>
public sealed class LateCommitAnswerTests
{
    [Theory]
    [InlineData(true, "[100]")]
    [InlineData(false, "[]")]
    public void Read_TheReceiverAlreadyHasTheMoney_SeesTheTransferOnlyIfReadsAwaitCommits(bool readsAwaitCommits, string sent)
    {
        var seen = (Received: "", Sent: "");
        var safeguards = readsAwaitCommits ? Safeguards.All : Safeguards.All.Without(Safeguard.ReadsAwaitCommits);
        var thread = new Thread(() => seen = Run(safeguards)); // has no context
        thread.Start();
        thread.Join();

        Assert.Equal(("[100]", sent), seen);
    }

    /// <summary>Returns the transfers that the receiver reports, and those that the sender reports afterward.</summary>
    private static (string Received, string Sent) Run(Safeguards safeguards)
    {
        var trace = new Trace(isOn: false);
        var world = new World(1, trace);
        trace.World = world;
        AccountService.Enter(new Surroundings(world));
        var server = new StoreServer(world, Safeguards.All);
        var (received, sent) = (new Answer(), new Answer());
        world.After(TimeSpan.Zero, () =>
        {
            var (sender, receiver) = (CreateNode("node1", "anna"), CreateNode("node2", "ben"));
            Send(0, sender, "anna", Call("transfer", """{"number":100,"receiver":"ben","cents":1}"""), new()); // takes 100 ms
            world.After(TimeSpan.FromMilliseconds(50), () => server.HoldAnswers(sender, TimeSpan.FromSeconds(1)));
            Send(200, receiver, "ben", KeyCalls.Mail, new());
            Send(600, receiver, "ben", Call("transfers", """{"received":true}"""), received);
            Send(700, sender, "anna", Call("transfers", """{"received":false}"""), sent);
        });
        world.RunUntil(TimeSpan.FromSeconds(2));
        return (received.Text, sent.Text);

        BankNode CreateNode(string name, string key)
        {
            var member = BankNode.NewMember(name, 1);
            var node = new BankNode(world, member, server, safeguards, () => MeshView.Empty, (_, _) => Task.CompletedTask);
            node.Renew(TimeSpan.FromMinutes(1));
            node.Gain(key);
            return node;
        }
    }

    private static ReadOnlyMemory<byte> Call(string method, string arguments) =>
        TypedCall.ToPayload(method, Encoding.UTF8.GetBytes(arguments));

    private static void Send(int milliseconds, BankNode node, string key, ReadOnlyMemory<byte> payload, Answer answer) => node.Schedule(
        TimeSpan.FromMilliseconds(milliseconds),
        () => node.Accept(new(key, payload, Id: null, MayHaveRun: false, TimeSpan.FromSeconds(5)), answer));

    private sealed class Answer : IReplySink
    {
        public string Text { get; private set; } = "no answer";

        public void Reply(ulong id, in AttemptReply answer) => Text = Encoding.UTF8.GetString(answer.Payload.Span);
    }
}
