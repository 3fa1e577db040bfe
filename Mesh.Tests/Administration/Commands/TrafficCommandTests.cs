using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Pbm;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Administration;

/// <summary><c>mesh top</c> and <c>mesh hot</c>, from the answers of nodes.</summary>
public sealed class TrafficCommandTests
{
    private static readonly DateTimeOffset At = new(2026, 11, 24, 12, 34, 56, TimeSpan.Zero);

    private readonly FakeNodeAnswers _answers = new();

    [Fact]
    public void TopShowsWhatWasDoneBetweenTwoLooks()
    {
        ImmutableArray<NodeAnswer<TrafficAnswer>> before =
        [
            Said("node1", Totals("1", 10, 1_000)), Said("node2", Totals("2", 50, 0)), Said("node3", Totals("3", 7, 0)),
            new("node4", null, "no answer within 2 s."), Said("node5", Totals("5", 1, 5)),
        ];
        ImmutableArray<NodeAnswer<TrafficAnswer>> now =
        [
            Said("node1", Totals("1", 12, 25_690) with
            {
                Failed = 1, Retries = 7, InFlight = 1_064, Running = 12,
                Opinions = new(1, [new("node2", "healthy", 0.2, "none"), new("node3", "healthy", 0.1, "none"), new("node4", "suspect", 12.3, "silence")], 0),
            }),
            Said("node2", Totals("2", 52, 9) with { Opinions = new(1, [new("node1", "healthy", 1.4, "none")], 0) }),
            Said("node3", Totals("other", 1, 3)),
            new("node4", null, "no answer within 2 s."),
            Said("node5", Totals("5", 3, 5)),
        ];
        var output = TopText.Of(At, before, now);

        Assert.True(output.Parts[0].Picture);
        var text = new StringWriter { NewLine = "\n" };
        var printer = new OutputPrinter(new Terminal(text, 80, colours: false));
        output.Parts.ToList().ForEach(printer.Print);
        printer.Flush(ended: true);
        Assert.All(text.ToString().Split('\n'), line => Assert.InRange(line.Length, 0, 80));
        Golden.Is("mesh-top.txt", text.ToString());
        Golden.Is("mesh-top.json", output.Document!.ToJsonString(new() { WriteIndented = true }) + "\n");
    }

    [Theory]
    [InlineData("mesh top --every 0.1", "--every", "\"0.1\"", "0.5 to 60")]
    [InlineData("mesh top -n 0", "-n", "\"0\"", "1 to 1000000")]
    [InlineData("mesh hot -n 129", "-n", "\"129\"", "1 to 128")]
    public async Task WhatCantBeIsRefused(string words, params string[] error)
    {
        await using var node = await StartAsync();
        (await ClientRun.Of($"{node.Address} {words}")).AssertFailed(1, error);
    }

    [Fact]
    public async Task TopEndsAfterItsCount()
    {
        var looks = 0;
        _answers.Add("node1", NodeQueryKinds.Traffic, _ => Totals("1", ++looks, 5 * looks));
        await using var node = await StartAsync();
        var run = await ClientRun.Of($"{node.Address} mesh top --every 0.5 --count 2 --json");

        Assert.Equal((0, "", 2), (run.ExitCode, run.Error, run.Lines.Count(line => line.Contains("\"nodes\"", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task HotAddsUpWhatTheNodesHaveSeen()
    {
        _answers.Add("node1", NodeQueryKinds.Busiest, _ => new BusiestKeysAnswer(
            [new("echo", 1_000, [new("alice", 300, 300), new("bob", 20, 18.5)]), new("sessions", 8, [new(new string('k', 40), 4, 4)])]));
        _answers.Add("node2", NodeQueryKinds.Busiest, _ => new BusiestKeysAnswer([new("echo", 500, [new("zoe\u001b[1m", 100, 100), new("alice", 5, 5)])]));
        _answers.AddSilent("node3", NodeQueryKinds.Busiest);
        await using var node = await StartAsync();
        var text = await ClientRun.Of($"{node.Address} mesh hot");
        var json = await ClientRun.Of($"{node.Address} mesh hot --json");

        Assert.Equal((0, "", 0, ""), (text.ExitCode, text.Error, json.ExitCode, json.Error));
        Assert.All(text.Lines, line => Assert.InRange(line.Length, 0, 80));
        Golden.Is("mesh-hot.txt", text.Output);
        Golden.Is("mesh-hot.json", json.Output);
        Assert.Equal(3, (await ClientRun.Of($"{node.Address} mesh hot -n 1")).Lines.Length - 1); // heading, row, blank line, silent node
    }

    [Fact]
    public async Task Hot_KeyWaitsForCommits_SuggestsSharedCommitsForItsService()
    {
        var stock = new BusiestOfService(TimeSpan.FromSeconds(10), 3_000, [new("tea", 3_000, 0)]) { CommitWaits = [new("tea", 2_900, 0)] };
        var carts = new BusiestOfService(TimeSpan.FromSeconds(10), 900, [new("anna", 900, 0)]) { CommitWaits = [new("anna", 20, 0)] };
        _answers.Add("node1", NodeQueryKinds.Busiest, _ => new BusiestKeysAnswer(
            [ServiceTraffic.Of("stock", stock), ServiceTraffic.Of("cart", carts)]));
        await using var node = await StartAsync();

        var text = await ClientRun.Of($"{node.Address} mesh hot");
        var json = await ClientRun.Of($"{node.Address} mesh hot --json");

        Assert.Equal(
            "mesh.services.stock.shared-commits = on.",
            Assert.Single(text.Lines, line => line.Contains("shared-commits", StringComparison.Ordinal)));
        Assert.Contains("\"waitsForCommits\":true", json.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task HotOfNothingSaysSo()
    {
        _answers.Add("node1", NodeQueryKinds.Busiest, question => new BusiestKeysAnswer(question.Service is null ? [new("echo", 0, [])] : []));
        await using var node = await StartAsync();

        Assert.Equal(new(0, "No requests with a key were received recently.\n", ""), await ClientRun.Of($"{node.Address} mesh hot"));
        (await ClientRun.Of($"{node.Address} mesh hot nix")).AssertFailed(1, "No node offers", "\"nix\"", "\"mesh services\"");
    }

    private static NodeAnswer<TrafficAnswer> Said(string node, TrafficAnswer answer) => new(node, answer, null);

    /// <summary>The totals of a node that has sent and run the same number of requests, of which one in a hundred took long.</summary>
    private static TrafficAnswer Totals(string start, double seconds, long requests)
    {
        var latencies = new long[LatencyBuckets.Count];
        latencies[LatencyBuckets.Of(TimeSpan.FromMicroseconds(250))] = requests - (requests / 50);
        latencies[LatencyBuckets.Of(TimeSpan.FromMilliseconds(30))] = requests / 50;
        return new(start, seconds, requests, 0, 0, requests, 0, 0, latencies, new(1, [], 0));
    }

    private Task<InspectionNode> StartAsync() =>
        InspectionNode.StartAsync(services => services.AddSingleton<INodeQueryClient>(_answers));
}
