using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Mesh.Contracts;
using Mesh.Tests.Routing;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Administration;

/// <summary>The <c>mesh</c> commands that a node answers by itself: text, JSON, and what they reject.</summary>
public sealed class MeshCommandTests : IAsyncLifetime
{
    private readonly RoutingRig _rig = new();
    private InspectionNode _node = null!;

    public async Task InitializeAsync() => _node = await InspectionNode.StartAsync(services => services
        .AddSingleton<TimeProvider>(_rig.Clock)
        .AddSingleton(new MeshClient(_rig.Router)));

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData("services", "services")]
    [InlineData("ring", "ring")]
    [InlineData("ring-sessions", "ring sessions")]
    [InlineData("explain", "explain sessions 10.0.0.1")]
    [InlineData("plan-add", "plan add node4")]
    [InlineData("plan-add-heavy", "plan add node4 3 --service echo")]
    [InlineData("plan-remove", "plan remove node3 -s sessions")]
    [InlineData("plan-weight", "plan weight node1 2")]
    [InlineData("plan-nothing", "plan weight node3 2")]
    public async Task ACommandAnswersForPeopleAndForPrograms(string name, string line)
    {
        var text = await ClientRun.Of($"{_node.Address} mesh {line}");
        Assert.Equal((0, ""), (text.ExitCode, text.Error));
        Assert.All(text.Lines, shown => Assert.InRange(shown.Length, 0, 80));
        Golden.Is($"mesh-{name}.txt", text.Output);

        var json = await ClientRun.Of($"{_node.Address} mesh {line} --json");
        Assert.Equal((0, ""), (json.ExitCode, json.Error));
        Golden.Is($"mesh-{name}.json", json.Output);
    }

    [Fact]
    public Task WhatCannotBeIsRefusedByName() => Golden.TableAsync(
        "mesh-refused.txt",
        [
            "ring session",
            "plan drop node1",
            "plan add n/4",
            "plan add node4 0",
            "plan add node4 101",
            "plan add node4 1.5",
            "plan weight node1 heavy",
            "plan weight node1",
            "plan remove node1 2",
            "plan add node4 -s session",
            "plan remove node4",
            "plan weight node4 2 -s echo",
            "plan add node2",
            "route s k p -d 0",
            "route s k p --deadline NaN",
            "route s k p -d 86401",
            "route s k p -i maybe",
        ],
        async line => (await ClientRun.Of($"{_node.Address} mesh {line}")).ErrorOf(1));

    [Theory]
    [InlineData("route-text", "two lines,\nand ж")]
    [InlineData("route-empty", "")]
    public async Task AReplyIsShownAsText(string name, string reply) =>
        await AnswersAsync(name, AttemptReply.Replied(Encoding.UTF8.GetBytes(reply)), exitCode: 0, error: "");

    [Fact]
    public async Task AReplyThatIsNoTextIsShownInBase64() =>
        await AnswersAsync("route-bytes", AttemptReply.Replied(Enumerable.Repeat<byte>(0xff, 100).ToArray()), exitCode: 0, error: "");

    [Fact]
    public async Task AReplyThatIsTooLongForATerminalIsCutThereAndWholeInJson()
    {
        var reply = AttemptReply.Replied(Encoding.UTF8.GetBytes(new string('x', 100_000)));

        var text = await RunAsync("route s k p", reply);
        Assert.Equal("... (truncated; use --json for the whole reply)", text.Lines[^1]);
        Assert.Equal(4_000, text.Lines[^2].Length);

        var json = JsonNode.Parse((await RunAsync("route s k p --json", reply)).Output)!;
        Assert.Equal(100_000, json["reply"]!.GetValue<string>().Length);
    }

    [Fact]
    public async Task ARequestThatIsNotRepliedToFailsTheCommand() => await AnswersAsync(
        "route-overloaded",
        AttemptReply.Overloaded("the queue of 's' is full.", TimeSpan.FromMilliseconds(1500)),
        exitCode: 1,
        error: "pbm: The request got no reply. Its outcome is rejected (overloaded).\n");

    [Theory]
    [InlineData("route t k p", "rejected (unknown-service)")]
    [InlineData("route s k p -d 1000", "rejected (invalid-deadline)")]
    [InlineData("route s k p --request-id ä", "rejected (invalid-request-id)")]
    public async Task WhatTheRouterRefusesIsTold(string line, string outcome)
    {
        var run = await ClientRun.Of($"{_node.Address} mesh {line}");

        Assert.Equal((1, $"pbm: The request got no reply. Its outcome is {outcome}.\n"), (run.ExitCode, run.Error));
        Assert.Contains("Node      no node was tried\n", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AnEmptyKeyIsRefused()
    {
        var run = await ClientRun.Of([_node.Address, "mesh", "route", "s", "", "p"]);

        Assert.Equal((1, "pbm: The request got no reply. Its outcome is rejected (invalid-key).\n"), (run.ExitCode, run.Error));
    }

    [Fact]
    public async Task TheOptionsTravelWithTheRequest()
    {
        var run = await RunAsync("route s k hello -d 2.5 -i yes --request-id one", AttemptReply.Replied(default));

        Assert.Equal(0, run.ExitCode);
        var asked = Assert.Single(_rig.Peers, peer => peer.Sent.Length == 1);
        Assert.Equal("one", Assert.Single(asked.RequestIds));
        Assert.Equal("hello", Encoding.UTF8.GetString(asked.Sent[0].Payload));
    }

    private async Task AnswersAsync(string name, AttemptReply answer, int exitCode, string error)
    {
        var text = await RunAsync("route s 10.0.0.1 hello", answer);
        Assert.Equal((exitCode, error), (text.ExitCode, text.Error));
        Golden.Is($"mesh-{name}.txt", text.Output);

        var json = await RunAsync("route s 10.0.0.1 hello --json", answer);
        Assert.Equal((exitCode, error), (json.ExitCode, json.Error));
        Golden.Is($"mesh-{name}.json", json.Output);
    }

    /// <summary>Runs a command, whose only request is answered after 12.5 ms.</summary>
    private async Task<ClientRun> RunAsync(string line, AttemptReply answer)
    {
        var before = _rig.Peers.Sum(peer => peer.Sent.Length);
        var run = ClientRun.Of($"{_node.Address} mesh {line}");
        await Eventually.Async(() => _rig.Peers.Sum(peer => peer.Sent.Length) > before, () => "nothing was sent", Patience);
        _rig.Clock.Advance(TimeSpan.FromMilliseconds(12.5));
        await Eventually.Async(
            () =>
            {
                // An answer is dropped before the request is in flight.
                foreach (var peer in _rig.Peers.Where(peer => peer.Sent.Length > 0))
                {
                    _rig.Reply(peer, answer);
                }

                return run.IsCompleted;
            },
            () => string.Create(CultureInfo.InvariantCulture, $"the command still runs; in flight {_rig.Router.InFlight}"),
            Patience);
        return await run;
    }
}
