using System.Diagnostics;
using Mesh.Faults.Records;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Three replicas run calls, messages, jobs, workflows and a schedule for a long time. Two replicas are killed in turn.</summary>
internal sealed class SoakScenarios(ScenarioContext context, ContainmentStage stage)
{
    private const double KillIntervalSeconds = 300;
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

    private readonly double _seconds = context.For?.TotalSeconds ?? context.FullOrShort(3_600, 60);
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    internal static Scenario[] All { get; } =
        [new("76", "three replicas: an hour of mixed work and kills", Tier.Night, Needs.Postgres, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var stage = await ContainmentStage.StartAsync(context, StoredCounterServices.Variable, ScheduleServices.Variable);
        await new SoakScenarios(context, stage).RunAndCheckAsync();
    }

    private async Task RunAndCheckAsync()
    {
        context.ExtendTimeLimit(TimeSpan.FromSeconds(_seconds));
        using var load = new StoredCounterLoad(context, [stage.Cluster[1]]) { SendsWork = true };
        var killing = KillInTurnAsync();
        var sampling = SampleMemoryAsync(killing);
        var calls = await load.RunDuringAsync(Task.WhenAll(killing, sampling));
        context.ReportFigure("slowest stored call", calls.Max(call => call.Took));
        CheckMemory(await sampling);

        await load.CheckAsync();
        await OwnerScenarios.CheckWorkAsync(context, stage.Backlog, load.WorkCount);
        using var caller = stage.CreateCaller();
        await new ScheduleScenarios(context, stage, caller).CheckScheduleAsync();
        await CheckTablesAsync(calls.Length, load.WorkCount);

        var (kills, exits) = (await killing, stage.Supervisor.Ended.Count);
        context.Promise("only killed replicas exit", exits == kills, $"{kills} kills, {exits} exits");
    }

    /// <summary>Kills the second or the third replica in the middle of each interval, and returns the number of kills.</summary>
    private async Task<int> KillInTurnAsync()
    {
        var interval = Math.Min(KillIntervalSeconds, _seconds);
        var kills = 0;
        for (var due = interval / 2; due < _seconds; due += interval)
        {
            await context.DelayAsync(Math.Max(0, due - _watch.Elapsed.TotalSeconds));
            await stage.KillAndWaitAsync(stage.Cluster[2 + (kills % 2)]);
            kills++;
        }

        return kills;
    }

    /// <summary>Returns the median resident memory of the first replica in each quarter of the run, in MiB.</summary>
    /// <param name="killing">Fails if a killed replica does not return, which ends the run early.</param>
    private async Task<long[]> SampleMemoryAsync(Task<int> killing)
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
            while (!killing.IsFaulted && _watch.Elapsed.TotalSeconds < _seconds * (quarter + 1) / medians.Length);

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
    /// <param name="calls">The number of stored calls.</param>
    /// <param name="work">The number of workflows, which is also the number of jobs.</param>
    private async Task CheckTablesAsync(int calls, int work)
    {
        var database = stage.Backlog.Database;
        var runs = stage.Backlog.ReadRuns(ScheduleServices.Tick).DistinctBy(run => run.Number).Count();
        foreach (var table in (await database.ReadTextAsync(ListTables)).Split(' '))
        {
            var (retained, reason) = table switch
            {
                "mesh_state" => (work + runs, "workflows, and the states of scheduled runs"),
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
}
