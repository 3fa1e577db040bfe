using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes of another build, which use another version of the protocol.</summary>
internal static class VersionScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("23b", "a node with protocol versions 1 to 5 joins nodes with version 1", Tier.Change, Needs.Processes, MixedAsync),
        new("23c", "a node with only protocol version 2 tries to join", Tier.Change, Needs.Processes, TooNewAsync),
    ];

    /// <summary>An upgrade node by node, during which both versions serve requests together.</summary>
    private static async Task MixedAsync(ScenarioContext context)
    {
        var older = await BuildAsync(context, "1-1");
        var cluster = context.Prepare(4, setUp: (setup, number) => number < 4 ? setup with { Assembly = older } : setup);
        await Cluster.StartAsync(cluster.Nodes.Take(3));
        var formed = await cluster.AgreeWithinAsync(60, [.. cluster.Nodes.Take(3)]);
        var load = context.Load(cluster.Nodes, context.FullOrShort(500, 200), "echo,effect,counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });
        await context.RecordBaselineAsync(cluster);

        await cluster[4].StartAsync();
        var joined = await cluster.AgreeWithinAsync(40, cluster.Nodes);
        var mixed = Monotonic.Now;
        await context.DelayAsync(context.FullOrShort(20, 8));

        var history = await load.EndAsync();
        var there = history.Requests.Count(one => one.Began > mixed && one.IsReplied && one.Node == cluster[4].Name);
        context.Promise("the cluster forms", formed is not null, cluster.Seen);
        context.Promise("the newer build joins", joined is not null, joined is { } took ? $"{took.TotalSeconds:0.0} s" : cluster.Seen);
        context.Promise("requests are routed between old and new nodes", there > 0, $"{there} answered by the new node");
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task TooNewAsync(ScenarioContext context)
    {
        var (older, newer) = (await BuildAsync(context, "1-1"), await BuildAsync(context, "2-2"));
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup with { Assembly = older });
        var load = context.Load([cluster[1], cluster[2]], 200, "echo");
        await context.RecordBaselineAsync(cluster);
        var ring = await cluster[1].RingAsync();

        var stranger = context.CreateOutsider(4, context.SetupLike(cluster) with { Assembly = newer });
        await context.EndsAs78Async(stranger, 5);
        var output = await File.ReadAllTextAsync(stranger.OutputPath);

        var history = await load.EndAsync();
        const string Versions = "versions 2 to 2";
        context.Promise(
            "the refused node logs the protocol versions", output.Contains(Versions, StringComparison.Ordinal), Excerpt(output, Versions));
        context.Promise("the cluster's ring is unchanged", (await cluster[1].RingAsync())?.Digest == ring!.Digest, "compared by digest");
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static Task<string> BuildAsync(ScenarioContext context, string versions) =>
        OtherBuild.MakeAsync(Path.Combine(context.Folder, $"build-{versions}"), $"MeshWireVersions={versions}");

    /// <summary>Returns the text from a match on, short enough for a table's cell.</summary>
    private static string Excerpt(string text, string around)
    {
        const int Most = 120;
        var at = text.IndexOf(around, StringComparison.Ordinal);
        return at < 0 ? "it does not" : text.Substring(at, Math.Min(Most, text.Length - at)).Split('\n')[0];
    }
}
