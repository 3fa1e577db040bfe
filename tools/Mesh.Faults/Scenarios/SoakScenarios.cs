using System.Diagnostics;
using Mesh.Faults.Records;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Three replicas run calls, reads, messages, a route, jobs, workflows and a schedule for a long time. Two replicas are killed and stopped in turn.
/// </summary>
internal sealed class SoakScenarios(ScenarioContext context, ContainmentStage stage)
{
    private const double FaultIntervalSeconds = 150;
    private const double SampleSeconds = 2;
    private const double MaxMemoryGrowth = 1.1;

    /// <summary>In a shorter run, the JIT compiler and the caches are still growing in the second quarter.</summary>
    private const double MinSecondsForMemory = 1_800;

    /// <summary>Replies are kept for two periods of at least five minutes. The rest allows for periods that end late.</summary>
    private const double ReplySeconds = 1_000;

    /// <summary>The rows that do not depend on the duration: counters, receivers, nodes, indexes and work in progress.</summary>
    private const int FixedRows = 150;

    private const string ListTables =
        "select string_agg(relname::text, ' ' order by relname) from pg_class "
        + "where relname like 'mesh%' and relkind in ('r', 'p') and not relispartition";

    /// <summary>Kills alternate with graceful stops, and each of the two replicas gets both.</summary>
    private static readonly (int Replica, bool IsKill)[] FaultCycle = [(2, true), (3, false), (3, true), (2, false)];

    private readonly double _seconds = context.For?.TotalSeconds ?? context.FullOrShort(3_600, 60);
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    internal static Scenario[] All { get; } =
        [new("76", "three replicas: an hour of mixed work, kills and graceful stops", Tier.Night, Needs.Postgres, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var stage = await ContainmentStage.StartAsync(context, StoredCounterServices.Variable, ScheduleServices.Variable, RouteServices.Variable);
        await new SoakScenarios(context, stage).RunAndCheckAsync();
    }

    private async Task RunAndCheckAsync()
    {
        context.ExtendTimeLimit(TimeSpan.FromSeconds(_seconds));
        using var load = new StoredCounterLoad(context, [stage.Cluster[1]]) { SendsWork = true };
        using var reads = new CounterReadLoad(context, load, stage.Cluster[1]);
        using var route = new RouteLoad(context, stage);
        var faults = InjectFaultsAsync();
        var sampling = SampleMemoryAsync(faults);
        var period = Task.WhenAll(faults, sampling);
        var calls = await load.RunDuringAsync(Task.WhenAll(period, reads.RunDuringAsync(period), route.RunDuringAsync(period)));
        context.ReportFigure("slowest stored call", calls.Max(call => call.Took));
        CheckMemory(await sampling);

        await load.CheckAsync();
        reads.Check();
        await route.CheckAsync();
        await OwnerScenarios.CheckWorkAsync(context, stage.Backlog, load.WorkCount);
        using var caller = stage.CreateCaller();
        await new ScheduleScenarios(context, stage, caller).CheckScheduleAsync();
        await CheckTablesAsync(calls.Length + route.MessageCount, load.WorkCount);
        CheckExits(await faults);
    }

    /// <summary>Kills or stops a replica in the middle of each interval. Even a short run has the whole cycle of faults.</summary>
    private async Task<IReadOnlyList<ReplicaExit>> InjectFaultsAsync()
    {
        var interval = Math.Min(FaultIntervalSeconds, _seconds / FaultCycle.Length);
        var exits = new List<ReplicaExit>();
        for (var due = interval / 2; due < _seconds; due += interval)
        {
            await context.DelayAsync(Math.Max(0, due - _watch.Elapsed.TotalSeconds));
            var (replica, isKill) = FaultCycle[exits.Count % FaultCycle.Length];
            var node = stage.Cluster[replica];
            await (isKill ? stage.KillAndWaitAsync(node) : stage.StopAndWaitAsync(node));
            exits.Add(new(isKill, node.PreviousExitCode));
        }

        return exits;
    }

    private void CheckExits(IReadOnlyList<ReplicaExit> caused)
    {
        var stops = caused.Where(exit => !exit.IsKill).ToList();
        context.Promise(
            "each graceful stop exits with code 0",
            stops.All(stop => stop.Code == 0),
            string.Join(", ", stops.GroupBy(stop => stop.Code, (code, same) => $"{same.Count()} with code {code}")));

        var exits = stage.Supervisor.Ended.Count;
        context.Promise(
            "only killed and stopped replicas exit", exits == caused.Count, $"{caused.Count - stops.Count} kills, {stops.Count} stops, {exits} exits");
    }

    /// <summary>Returns the median resident memory of the first replica in each quarter of the run, in MiB.</summary>
    /// <param name="faults">Fails if a replica does not return, which ends the run early.</param>
    private async Task<long[]> SampleMemoryAsync(Task faults)
    {
        var medians = new long[4];
        for (var quarter = 0; quarter < medians.Length; quarter++)
        {
            var samples = new List<long>();
            do
            {
                await context.DelayAsync(SampleSeconds);
                samples.Add(stage.Cluster[1].Footprint()?.Bytes ?? 0);
            }
            while (!faults.IsFaulted && _watch.Elapsed.TotalSeconds < _seconds * (quarter + 1) / medians.Length);

            samples.Sort();
            medians[quarter] = samples[samples.Count / 2] >> 20;
        }

        return medians;
    }

    private void CheckMemory(long[] quarters)
    {
        var measured = $"{string.Join(", ", quarters)} MiB in the four quarters";
        if (_seconds < MinSecondsForMemory)
        {
            context.ReportFigure("memory of the replica that is never killed", measured);
            return;
        }

        context.Promise("the memory of the replica that is never killed levels off", quarters[3] <= quarters[1] * MaxMemoryGrowth, measured);
    }

    /// <summary>Compares each table with the rows that the default retention keeps.</summary>
    /// <param name="calls">The number of stored calls, including the calls of the route.</param>
    /// <param name="work">The number of workflows, which is also the number of jobs.</param>
    private async Task CheckTablesAsync(int calls, int work)
    {
        var database = stage.Backlog.Database;
        var runs = stage.Backlog.ReadRuns(ScheduleServices.Tick).DistinctBy(run => run.Number).Count();
        foreach (var table in (await database.ReadTextAsync(ListTables)).Split(' '))
        {
            var (retained, reason) = table switch
            {
                "mesh_state" => (work + runs + RouteServices.Keys, "workflows, scheduled runs, and the keys of the route"),
                "mesh_collection" => (work, "the histories of workflows"),
                "mesh_entry" => (work * 3, "the start, the step and the end of each workflow"),
                "mesh_index_entry" => (work * 3, "the three indexes of workflows"),
                "mesh_job_end" => (work + runs, "the records of jobs and scheduled runs"),
                "mesh_reply" => (CountRetainedReplies(calls + work), "recent calls, reports of steps, and health checks"),
                _ => (0, "finished work"),
            };
            var rows = await database.AskAsync($"select count(*) from {table}");
            context.Promise($"retention explains {table}", rows <= retained + FixedRows, $"{rows:N0} rows; up to {retained:N0} for {reason}");
        }
    }

    /// <summary>Includes the health checks of the store, for which each replica writes one reply per second.</summary>
    private int CountRetainedReplies(int requests)
    {
        var uptime = Monotonic.Duration(Monotonic.Now - stage.Cluster[1].StartedAt);
        var healthChecks = stage.Cluster.Nodes.Length * Math.Min(uptime.TotalSeconds, ReplySeconds);
        return (int)((requests * Math.Min(1, ReplySeconds / _seconds)) + healthChecks);
    }

    private sealed record ReplicaExit(bool IsKill, int? Code);
}
