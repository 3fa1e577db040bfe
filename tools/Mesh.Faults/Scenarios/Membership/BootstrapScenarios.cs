using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Clusters that form, and processes that must not join one.</summary>
internal static class BootstrapScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("17", "a second process at the same address", Tier.Change, Needs.Processes, SameAddressAsync),
        new("18", "a second node with the same name", Tier.Change, Needs.Processes, SameNameAsync),
        new("19", "the first seed is absent at start", Tier.Change, Needs.Processes, FirstSeedAbsentAsync),
        new("20", "kill -9 and restart of all nodes", Tier.Change, Needs.Processes, AllAtOnceAsync),
        new("21", "the only seed restarts", Tier.Change, Needs.Processes, OnlySeedAsync),
        new("21s", "two of three voters are killed and restarted", Tier.Change, Needs.Processes, TwoOfThreeVotersAsync),
        new("23", "a node with different ring settings tries to join", Tier.Change, Needs.Processes, OtherSettingsAsync),
    ];

    private static async Task SameAddressAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var second = context.CreateOutsider(3, context.SetupLike(cluster));
        await context.EndsAs78Async(second, 5);

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task SameNameAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var second = context.CreateOutsider(4, context.SetupLike(cluster) with { Names = _ => cluster[3].Name });
        await context.EndsAs78Async(second);

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task OtherSettingsAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var file = Path.Combine(context.Folder, "other.conf");
        await File.WriteAllTextAsync(file, "mesh.ring.points-per-weight = 128\n");
        var other = context.CreateOutsider(4, context.SetupLike(cluster) with { Arguments = ["--config", file] });
        await context.EndsAs78Async(other, 5);

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task FirstSeedAbsentAsync(ScenarioContext context)
    {
        var cluster = context.Prepare(3);
        await Cluster.StartAsync(cluster[2], cluster[3]);
        context.Promise("two of three seeds form one ring", 10, await cluster.AgreeWithinAsync(40, [cluster[2], cluster[3]]));
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        await cluster[1].StartAsync();
        context.Promise("the late seed joins", 5, await cluster.AgreeWithinAsync(40, cluster.Nodes));
        await context.DelayAsync(3);

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task AllAtOnceAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo,counter");
        await context.RecordBaselineAsync(cluster);

        await Task.WhenAll(cluster.Nodes.Select(context.KillAsync));
        await Cluster.StartAsync(cluster.Nodes);
        context.Promise("all nodes agree on the ring again", 20, await cluster.AgreeWithinAsync(60, cluster.Nodes));
        var whole = Monotonic.Now;
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        context.Promise(
            "0 failed requests after the cluster has formed again",
            history.Failed(one => one.Began > whole).Count == 0, history.Failures(one => one.Began > whole));
        await context.CheckAsync(cluster, history);
    }

    private static async Task OnlySeedAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3, voters: 1);
        var load = context.Load([cluster[2], cluster[3]], 200, "echo,counter");
        await context.RecordBaselineAsync(cluster);

        await context.KillAsync(cluster[1]);
        await cluster[1].StartAsync();
        context.Promise(
            "all nodes agree on the ring again, with no separate cluster", 15, await cluster.AgreeWithinAsync(60, cluster.Nodes));
        await context.DelayAsync(15); // twice as long as a lease of the killed node lasts

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history, request => request.Service == "echo");
        context.Promise("strict keys answer again", 15, history.LastFailure(cluster[1].StartedAt));
        await context.CheckAsync(cluster, history);
    }

    private static async Task TwoOfThreeVotersAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1]], 200, "counter");
        await context.RecordBaselineAsync(cluster);

        await Task.WhenAll(context.KillAsync(cluster[2]), context.KillAsync(cluster[3]));
        await context.DelayAsync(2);
        await Cluster.StartAsync(cluster[2], cluster[3]);
        var started = Monotonic.Now;
        context.Promise("all nodes agree on the ring again", 20, await cluster.AgreeWithinAsync(60, cluster.Nodes));
        await context.DelayAsync(15);

        var history = await load.EndAsync();
        context.Promise("strict keys answer again", 15, history.LastFailure(started));
        await context.CheckAsync(cluster, history);
    }
}
