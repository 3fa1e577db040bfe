using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes that freeze and resume.</summary>
internal static class PauseScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("13a", "SIGSTOP for 2 s", Tier.Change, Needs.Processes, context => PauseAsync(context, 2)),
        new("13b", "SIGSTOP for 8 s", Tier.Change, Needs.Processes, context => PauseAsync(context, 8)) { IsShort = true },
        new("13", "SIGSTOP for 10 s", Tier.Change, Needs.Processes, context => PauseAsync(context, 10)),
        new("13c", "SIGSTOP for 40 s", Tier.Change, Needs.Processes, LongPauseAsync),
        new("13s", "SIGSTOP for 10 s, strict counters", Tier.Change, Needs.Processes, CountersAsync),
    ];

    /// <summary>The pause is shorter than the time until a node is removed, so that no key moves for good.</summary>
    private static async Task PauseAsync(ScenarioContext context, double seconds)
    {
        var cluster = await context.StartAsync(3);
        var pages = await context.WatchDashboardsAsync(cluster[1], cluster[2]);
        var ring = await cluster[1].RingAsync();
        var load = context.Load([cluster[1], cluster[2]], context.FullOrShort(2_000, 250), "echo");
        await context.RecordBaselineAsync(cluster);

        var frozen = await context.FreezeAsync(cluster[3], seconds);
        await context.DelayAsync(context.FullOrShort(10, 5));

        var history = await load.EndAsync();
        var back = history.Requests.Where(request => request.Ended > frozen.To && request.Node == cluster[3].Name)
            .Select(request => Monotonic.Duration(request.Ended - frozen.To))
            .DefaultIfEmpty(TimeSpan.MaxValue)
            .Min();
        var requests = history.Requests.ToDictionary(request => request.Number);
        var late = ScenarioContext.Executions(cluster).Count(run =>
            run.What == RecordedEvent.Start && run.Node == cluster[3].Name && run.At > frozen.To
            && requests[run.Number] is var request && request.Began.After(request.Deadline / 1e3) < frozen.To);
        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest request", history.Slowest(frozen.From));
        context.Promise("the resumed node is back in service", 1.5, back);
        context.ReportFigure("time until every key is back on its owner", history.LastAbroad(frozen));
        context.Promise("no request starts after its deadline", late == 0, $"{late}");
        if (seconds > 3)
        {
            context.Promise("both dashboards name node3", 3, pages.TimeUntilBlamed(cluster[3], frozen.From, cluster[1], cluster[2]));
        }

        context.ReportFigure("headlines on node1's dashboard", pages.HeadlinesSince(cluster[1], frozen.From));
        context.Promise("no ring changed", (await cluster[1].RingAsync())?.Digest == ring!.Digest, "compared by digest");
        await context.CheckAsync(cluster, history);
    }

    /// <summary>The node's keys wait until it resumes or until the cluster removes it, whichever comes first.</summary>
    private static async Task CountersAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], context.FullOrShort(2_000, 250), "counter", load => load with { IdempotentPercent = 50 });
        await context.RecordBaselineAsync(cluster);

        context.AllowExit(cluster[3]);
        var frozen = await context.FreezeAsync(cluster[3], 10);
        await context.DelayAsync(context.FullOrShort(30, 20));

        var history = await load.EndAsync();
        context.Promise("the frozen node's keys answer again", 15, history.LastFailure(frozen.From));
        context.ReportFigure(
            "the frozen node's state after it resumes",
            cluster[3].IsRunning ? "still a member" : $"exited with code {cluster[3].ExitCode}");
        context.PromiseStrict(await context.CheckAsync(cluster, history));
    }

    /// <summary>The pause is longer than the time until a node is removed, which the node must notice when it resumes.</summary>
    private static async Task LongPauseAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], context.FullOrShort(500, 200), "echo,counter", load => load with { IdempotentPercent = 50 });
        var own = context.Load([cluster[3]], 100, "counter"); // work that the resumed node could start
        await context.RecordBaselineAsync(cluster);

        context.AllowExit(cluster[3]);
        var frozen = await context.FreezeAsync(cluster[3], 40);
        var ended = await cluster[3].EndsWithinAsync(TimeSpan.FromSeconds(25));
        var took = Monotonic.Duration(Monotonic.Now - frozen.To);
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        var ran = ScenarioContext.Executions(cluster)
            .Count(run => run.What == RecordedEvent.Start && run.Service == "counter" && run.Node == cluster[3].Name && run.At > frozen.To);
        context.PromiseNoneFailed(history, request => request is { Service: "echo", Idempotent: true });
        context.Promise("counters answer again", 15, history.LastFailure(frozen.From, request => request.Service == "counter"));
        context.Promise("the resumed node starts no strict request", ran == 0, $"{ran} started");
        context.Promise("the node exits", 5, ended ? took : null);
        context.Promise("exit code 70", ended && cluster[3].ExitCode == 70, ended ? $"{cluster[3].ExitCode}" : "none");
        context.PromiseStrict(await context.CheckAsync(cluster, history.With(await own.EndAsync())));
    }
}
