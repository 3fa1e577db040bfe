using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes that are asked to stop.</summary>
internal static class LeaveScenarios
{
    /// <summary>The promise that a node which leaves finishes what it has begun.</summary>
    internal const string Finishes = "requests that are running at SIGTERM complete";

    internal static Scenario[] All { get; } =
    [
        new("2", "SIGTERM to one of three nodes", Tier.Change, Needs.Processes, OneLeavesAsync) { IsShort = true },
        new("4", "two rolling restarts, echo service", Tier.Change, Needs.Processes, context => RollingRestartAsync(context, "echo")),
        new("4m", "rolling restarts, all kinds of service", Tier.Night, Needs.Processes, MixedRestartAsync),
        new("4s", "rolling restarts, strict counters", Tier.Change, Needs.Processes, context => RollingRestartAsync(context, "counter")),
    ];

    /// <summary>
    /// Other scenarios rarely have work in progress when a node leaves. This one always has: transfers that can't end before the
    /// node drains.
    /// </summary>
    private static async Task OneLeavesAsync(ScenarioContext context)
    {
        var shut = Path.Combine(context.Folder, "shut");
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup with { Variables = setup.Variables.SetItem(Store.Variable, shut) });
        var load = context.Load(cluster.Nodes, context.FullOrShort(2_000, 250), "echo,effect,counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });
        await context.RecordBaselineAsync(cluster);

        await File.WriteAllTextAsync(shut, "");
        var transfers = EachKey.AskAsync(cluster[1], "transfer", deadline: 30);
        while (!transfers.IsCompleted && !File.Exists(Store.WaitMarkerOf(shut, cluster[3].Name)))
        {
            await context.DelayAsync(0.1);
        }

        var asked = Monotonic.Now;
        cluster[3].Terminate();
        while (cluster[3].IsRunning && !File.ReadLines(cluster[3].OutputPath).Any(line => line.Contains("Draining", StringComparison.Ordinal)))
        {
            await context.DelayAsync(0.1);
        }

        File.Delete(shut);
        var ended = await cluster[3].EndsWithinAsync(TimeSpan.FromSeconds(25));
        var took = Monotonic.Duration(Monotonic.Now - asked);
        var finished = (await transfers).Count(one => one.IsReplied);
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        context.Promise(Finishes, finished == EachKey.Count, $"{finished} of {EachKey.Count} requests were answered");
        context.Promise("the node exits", 10, ended ? took : null);
        context.Promise("exit code 0", ended && cluster[3].ExitCode == 0, ended ? $"{cluster[3].ExitCode}" : "none");
        context.Promise("no alarm", cluster.Watch.FalseAlarms(asked, cluster.Nodes) == 0, $"{cluster.Watch.FalseAlarms(asked, cluster.Nodes)} seen");
        await context.CheckAsync(cluster, history);
    }

    /// <summary>
    /// Requests have a deadline of 1 s, and those for strict counters one of 5 s, because they wait until their key has moved. It
    /// must be longer than the promised 2.5 s for the slowest, or that could not be measured. The short form gives 5 s to all: it runs on
    /// busy machines, where a starved node waits up to 2 s before it routes around another.
    /// </summary>
    private static Task RollingRestartAsync(ScenarioContext context, string service) => RestartAllAsync(context, service, load => load with
    {
        IdempotentPercent = service == "echo" ? 100 : 50,
        Deadline = TimeSpan.FromSeconds(service == "echo" ? context.FullOrShort(1, 5) : 5),
    });

    private static Task MixedRestartAsync(ScenarioContext context) => RestartAllAsync(context, "echo,effect,counter", load => load with
    {
        IdempotentPercent = 50,
        Deadline = TimeSpan.FromSeconds(5),
    });

    private static async Task RestartAllAsync(ScenarioContext context, string services, Func<LoadOptions, LoadOptions> with)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, context.FullOrShort(2_000, 250), services, with);
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var rounds = context.FullOrShort(2, 1);
        var agreed = true;
        for (var step = 0; step < rounds * 3 && agreed; step++)
        {
            var node = cluster[1 + (step % 3)];
            node.Terminate();
            agreed = await node.EndsWithinAsync(TimeSpan.FromSeconds(30));
            await node.StartAsync();
            agreed &= await cluster.AgreeWithinAsync(30, cluster.Nodes) is not null;
        }

        var took = Monotonic.Duration(Monotonic.Now - began);
        await context.DelayAsync(3);
        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        context.MeasureTwice(cluster);
        context.Promise("slowest request", 2.5, history.Slowest(began));
        context.Promise("duration of each rolling restart", 90, agreed ? took / rounds : null);
        await context.CheckAsync(cluster, history);
    }
}
