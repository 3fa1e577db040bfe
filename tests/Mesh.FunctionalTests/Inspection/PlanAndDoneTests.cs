using System.Text.Json.Nodes;
using Mesh.Administration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Inspection;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>Compares what <c>mesh plan</c> predicts with what real nodes do.</summary>
public sealed class PlanAndDoneTests
{
    private const int Keys = 20_000;
    private const int Callers = 16;
    private const double APoint = 0.01;

    // No owner may become suspect on a busy machine, because requests for its keys would then count elsewhere.
    private const string NoSuspicion = "mesh.detection { min-ping-timeout = 10s, phi-threshold = 100 }";

    [Fact]
    public async Task ThePredictedSharesAreThoseOfTheRequestsOnceItIsDone()
    {
        await using var cluster = await TestCluster.StartAsync(3, mesh => mesh.AddService<EchoHandler>("echo"), NoSuspicion);

        var added = await PlanAsync(cluster[0], "add", "node4", "2");
        await cluster.AddAsync("node4", "mesh.node.weight = 2");
        await cluster.AgreedAsync();
        await IsDoneAsync(cluster, added);

        var removed = await PlanAsync(cluster[0], "remove", "node2");
        await cluster.StopAsync(cluster[1]);
        await cluster.AgreedAsync();
        await IsDoneAsync(cluster, removed);
    }

    /// <summary>Returns the plan as the command writes it for programs.</summary>
    private static async Task<JsonNode> PlanAsync(TestNode node, params string[] words)
    {
        string[] names = ["action", "node", "weight"];
        var arguments = CommandArguments.Bind(
            PlanCommand.Definition.Describe(), [.. names.Zip(words, (name, word) => new ArgumentValue(name, word))], out _)!;
        var outputs = PlanCommand.Definition.Handler(new CommandContext(arguments, node.Services, default));
        return (await outputs.SingleAsync()).Document!;
    }

    /// <summary>Checks that all nodes have the predicted ring, and that its members get the predicted shares of requests.</summary>
    private static async Task IsDoneAsync(TestCluster cluster, JsonNode plan)
    {
        var digest = plan["digestAfter"]!.GetValue<string>();
        Assert.All(cluster.Nodes, node => Assert.Equal(digest, $"{node.RingOf("echo").Digest:x16}"));

        var before = CountRequests(cluster);
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(caller => SendAsync(cluster[0].Client, caller)));
        var after = CountRequests(cluster);
        Assert.Equal(Keys, after.Values.Sum() - before.Values.Sum());
        foreach (var member in plan["members"]!.AsArray().Select(member => member!))
        {
            var name = member["name"]!.GetValue<string>();
            var share = member["shareAfter"]!.GetValue<double>();
            var measured = (double)(after.GetValueOrDefault(name) - before.GetValueOrDefault(name)) / Keys;
            Assert.InRange(measured, share - APoint, share + APoint);
        }
    }

    private static async Task SendAsync(MeshClient client, int caller)
    {
        var random = new Random(caller);
        for (var i = 0; i < Keys / Callers; i++)
        {
            var result = await client.SendAsync("echo", $"key-{random.NextInt64()}", default);
            Assert.Equal(Outcome.Replied, result.Outcome);
        }
    }

    private static Dictionary<string, long> CountRequests(TestCluster cluster) => cluster.Nodes.ToDictionary(
        node => node.State.NodeName, node => node.Runtime.Services.All.Single().Traffic.Requests);
}
