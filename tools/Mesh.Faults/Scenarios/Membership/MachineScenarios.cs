using System.Diagnostics;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Machines that are busy, have a full disk, or have a wrong clock.</summary>
internal static class MachineScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("11", "one node's wall clock jumps 1 h ahead, then 1 h back", Tier.Change, Needs.Compiler, ClockAsync),
        new("12", "eight CPU hogs saturate both cores for 30 s", Tier.Change, Needs.Processes, HogsAsync),
        new("12b", "one node is frozen for 480 of each 500 ms, for 30 s", Tier.Change, Needs.Processes, ThrottledAsync),
        new("16", "the log disk is full", Tier.Change, Needs.Processes, DiskFullAsync),
    ];

    private static async Task ClockAsync(ScenarioContext context)
    {
        var clock = (await MovableClock.MakeAsync(context.Folder)).Single();
        var cluster = context.Prepare(3, setUp: (setup, number) => number == 3 ? setup with { Clock = clock } : setup);
        await Cluster.StartAsync(cluster.Nodes);
        var formed = await cluster.AgreeWithinAsync(60);
        var load = context.Load(cluster.Nodes, 200, "echo,counter");
        await context.RecordBaselineAsync(cluster);

        var moved = Monotonic.Now;
        clock.Move(TimeSpan.FromHours(1));
        await context.DelayAsync(10);
        var ahead = await DateOfAsync(context, cluster[3]) - await DateOfAsync(context, cluster[1]);
        clock.Move(-TimeSpan.FromHours(1));
        await context.DelayAsync(10);

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(moved, cluster.Nodes);
        context.Promise("the cluster forms", formed is not null, cluster.Seen);
        context.Promise("the clock has jumped", ahead > TimeSpan.FromSeconds(3_500), $"{ahead?.TotalSeconds:0} s ahead");
        context.PromiseNoneFailed(history);
        context.Promise("no alarm", alarms == 0, $"{alarms} seen");
        await context.CheckAsync(cluster, history);
    }

    private static async Task HogsAsync(ScenarioContext context)
    {
        const int Hogs = 8;
        var cluster = await context.StartAsync(3);
        var pages = await context.WatchDashboardsAsync(cluster[1]);
        var load = context.Load(cluster.Nodes, 200, "echo,counter", load => load with { Deadline = TimeSpan.FromSeconds(5) });
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var hogs = Enumerable.Range(0, Hogs).Select(_ => Process.Start("sh", ["-c", "while :; do :; done"])).ToArray();
        await context.DelayAsync(context.FullOrShort(30, 10));
        foreach (var hog in hogs)
        {
            hog.Kill();
            await hog.WaitForExitAsync();
            hog.Dispose();
        }

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(began, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseNoneFailed(history);
        context.ReportFigure("headlines on node1's dashboard", pages.HeadlinesSince(cluster[1], began));
        await context.CheckAsync(cluster, history);
    }

    /// <summary>Only the other gateways get requests: one that is throttled answers late whatever the cluster does.</summary>
    private static async Task ThrottledAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var (well, slow) = ((IReadOnlyList<FaultyNode>)[cluster[1], cluster[2]], cluster[3]);
        var pages = await context.WatchDashboardsAsync(cluster.Nodes);
        var load = context.Load(well, 200, "echo", load => load with { Deadline = TimeSpan.FromSeconds(5) });
        await context.RecordBaselineAsync(cluster);

        var began = await context.ThrottleAsync(slow, context.FullOrShort(30, 10));
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(began, well);
        context.Promise("no healthy node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseNoneFailed(history);
        context.ReportFigure("slowest request", history.Slowest(began));
        context.Promise("both dashboards name node3", 10, pages.TimeUntilBlamed(slow, began, well));
        context.Promise("no dashboard blames a healthy node", !pages.IsBlamed(began, well), "checked on the two healthy nodes");
        context.ReportFigure("headlines on node1's dashboard", pages.HeadlinesSince(cluster[1], began));
        context.ReportFigure("headlines on node3's dashboard", pages.HeadlinesSince(slow, began));
        await context.CheckAsync(cluster, history);
    }

    private static async Task DiskFullAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup with { Output = "/dev/full" });
        var load = context.Load(cluster.Nodes, 200, "echo,flaky");
        await context.RecordBaselineAsync(cluster);

        await context.DelayAsync(10); // each failure of flaky writes a line to the log

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history, one => one.Service == "echo");
        context.Promise("no process exits", cluster.Running.Count == 3, $"{cluster.Running.Count} of 3 run");
        await context.CheckAsync(cluster, history);
    }

    private static async Task<DateTimeOffset?> DateOfAsync(ScenarioContext context, FaultyNode node)
    {
        using var answer = await context.Http.GetAsync(new Uri(node.Address.Gateway, "/health/live"));
        return answer.Headers.Date;
    }
}
