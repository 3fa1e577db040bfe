using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes that are killed.</summary>
internal static class CrashScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("1", "kill -9 of one of three nodes, echo service", Tier.Change, Needs.Processes, OneOfThreeAsync) { IsShort = true },
        new("1s", "kill -9 of one of three nodes, strict counters", Tier.Change, Needs.Processes, CountersAsync) { IsShort = true },
        new("1t", "kill -9 and restart of one node, strict counters", Tier.Change, Needs.Processes, CountersComeBackAsync),
        new("1e", "kill -9 of one of three nodes, non-idempotent requests", Tier.Change, Needs.Processes, EffectsAsync),
        new("1f", "kill -9 of two of five nodes", Tier.Change, Needs.Processes, TwoOfFiveAsync),
        new("3", "repeated kill -9 of a node, with a restart after 1 s", Tier.Change, Needs.Processes, OverAndOverAsync),
    ];

    private static async Task OneOfThreeAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var pages = await context.WatchDashboardsAsync(cluster[1], cluster[2]);
        var load = context.Load([cluster[1], cluster[2]], context.FullOrShort(2_000, 250), "echo");
        await context.RecordBaselineAsync(cluster);

        var killed = await context.KillAsync(cluster[3]);
        await context.DelayAsync(context.FullOrShort(30, 16));

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        context.Promise("slowest request", 0.5, history.Slowest(killed));
        var removed = cluster.Watch.TimeUntil(
            killed, [cluster[1], cluster[2]], seen => !seen.Members.ContainsKey(cluster[3].Name));
        context.Promise("the killed node is removed", 15, removed);
        context.Promise("the node is not removed within the first 5 s", removed?.TotalSeconds > 5, $"{removed?.TotalSeconds:0.0} s");
        context.Promise("both dashboards name node3", 3, pages.TimeUntilBlamed(cluster[3], killed, cluster[1], cluster[2]));
        context.ReportFigure("headlines on node1's dashboard", pages.HeadlinesSince(cluster[1], killed));
        await context.CheckAsync(cluster, history);
    }

    private static async Task CountersAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], context.FullOrShort(2_000, 250), "counter", load => load with { IdempotentPercent = 50 });
        await context.RecordBaselineAsync(cluster);

        var killed = await context.KillAsync(cluster[3]);
        await context.DelayAsync(context.FullOrShort(30, 20));

        var history = await load.EndAsync();
        context.Promise("a killed node's keys are answered again", 15, history.LastFailure(killed));
        context.PromiseStrict(await context.CheckAsync(cluster, history));
    }

    private static async Task CountersComeBackAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);

        // With a higher rate, two cores have no time for a process that starts, and this measures its start.
        var load = context.Load([cluster[1], cluster[2]], 500, "counter", load => load with { IdempotentPercent = 50 });
        await context.RecordBaselineAsync(cluster);

        await context.KillAsync(cluster[3]);
        await context.DelayAsync(1);
        await cluster[3].StartAsync();
        await context.DelayAsync(context.FullOrShort(30, 15));

        var history = await load.EndAsync();
        context.Promise("requests succeed again after the restart", 5, history.LastFailure(cluster[3].StartedAt));
        context.PromiseStrict(await context.CheckAsync(cluster, history));
    }

    private static async Task EffectsAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], context.FullOrShort(1_000, 300), "effect", load => load with { IdempotentPercent = 0 });
        await context.RecordBaselineAsync(cluster);

        var killed = await context.KillAsync(cluster[3]);
        await context.DelayAsync(context.FullOrShort(20, 12));

        var history = await load.EndAsync();
        context.Promise("only requests in flight fail", history.Failed().All(request => request.Outcome == "unknown"), history.Failures());
        context.ReportFigure("time until requests succeed again", history.LastFailure(killed));
        await context.CheckAsync(cluster, history);
    }

    private static async Task TwoOfFiveAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(5, voters: 5);
        var load = context.Load([cluster[1], cluster[2], cluster[3]], context.FullOrShort(1_000, 300), "echo");
        await context.RecordBaselineAsync(cluster);

        var killed = (await Task.WhenAll(context.KillAsync(cluster[4]), context.KillAsync(cluster[5]))).Min();
        await context.DelayAsync(context.FullOrShort(30, 18));

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest request", history.Slowest(killed));
        context.ReportFigure("time until the node is removed", cluster.Watch.TimeUntil(
            killed, [cluster[1], cluster[2], cluster[3]], seen => seen.Members.Count == 3));
        await context.CheckAsync(cluster, history);
    }

    private static async Task OverAndOverAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], 200, "echo,counter");
        await context.RecordBaselineAsync(cluster);

        TimeSpan? slowest = TimeSpan.Zero;
        for (var round = 1; round <= context.FullOrShort(20, 3) && slowest is not null; round++)
        {
            await context.KillAsync(cluster[3]);
            await context.DelayAsync(1);
            await cluster[3].StartAsync();
            var took = await cluster.AgreeWithinAsync(30, cluster.Nodes) is null
                ? null
                : (TimeSpan?)Monotonic.Duration(Monotonic.Now - cluster[3].StartedAt);
            slowest = took is null ? null : took > slowest ? took : slowest;
        }

        var history = await load.EndAsync();
        context.Promise("the restarted node is up", 8, slowest);
        context.PromiseNoneFailed(history, request => request.Service == "echo");
        await context.CheckAsync(cluster, history);
    }
}
