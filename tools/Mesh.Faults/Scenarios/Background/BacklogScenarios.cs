using System.Diagnostics;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Faults during a backlog of messages and jobs of 200 ms, in replica mode. Times are reported, and are not checked.</summary>
internal static class BacklogScenarios
{
    private const int MaxCrashes = 3;

    /// <summary>So few keys handle at most 500 messages per second, and their backlog outlasts a change of the replicas.</summary>
    private const int FewKeys = 100;

    internal static Scenario[] All { get; } =
    [
        Create("61", "the node is killed", KillAsync),
        Create("61b", "a message ends its process", PoisonMessageAsync),
        Create("61c", "a job ends its process", PoisonJobAsync),
        Create("61d", "a message always fails", FailingMessageAsync),
        Create("61e", "one more replica joins", JoinAsync),
        Create("61f", "a dependency is unavailable", OutageAsync),
        Create("61g", $"an upgrade from release {UpgradeScenarios.LastReleaseOf1}, with a stop", UpgradeWithStopAsync),
        Create("61h", "a rolling upgrade to the next protocol version", RollAsync),
    ];

    private static Scenario Create(string row, string fault, Func<ScenarioContext, Task> run) =>
        new(row, $"backlog: {fault}", Tier.Night, Needs.Postgres, run);

    private static int GetSize(ScenarioContext context, int full) => context.Size ?? context.FullOrShort(full, full / 10);

    private static async Task KillAsync(ScenarioContext context)
    {
        var messages = GetSize(context, 60_000);
        var undisturbed = await MeasureUndisturbedAsync(context, messages);
        context.ReportFigure("time to drain without the kill", undisturbed);

        var stage = await BacklogStage.StartAsync(context);
        var watch = Stopwatch.StartNew();
        await stage.SendMessagesAsync(messages);
        await stage.WaitForCountAsync("waiting messages", BacklogStage.WaitingMessages, messages * 3 / 4);
        await context.KillAsync(stage.Cluster[1]);
        var waiting = await stage.Database.AskAsync(BacklogStage.WaitingMessages);
        context.Promise("messages wait at the kill", waiting > 0, $"{waiting:N0}");
        var restart = await stage.JoinAsync(stage.Cluster[1]);
        context.ReportFigure("time to restart, until the node is ready", restart);
        await stage.DrainAsync();

        context.ReportFigure("time to drain with the kill", watch.Elapsed);
        context.ReportFigure("ratio of the times, without the restart", $"{(watch.Elapsed - restart) / undisturbed:0.00}");
        await stage.CheckMessagesAsync(messages);
    }

    /// <summary>Drains a backlog with a separate process and database, so that both measurements begin cold.</summary>
    private static async Task<TimeSpan> MeasureUndisturbedAsync(ScenarioContext context, int messages)
    {
        var stage = await BacklogStage.StartAsync(context);
        var watch = Stopwatch.StartNew();
        await stage.SendMessagesAsync(messages);
        await stage.DrainAsync();
        watch.Stop();
        await stage.CheckMessagesAsync(messages);
        await context.KillAsync(stage.Cluster[1]);
        await stage.Database.StopAsync(isCrash: false);
        return watch.Elapsed;
    }

    private static async Task PoisonMessageAsync(ScenarioContext context)
    {
        var messages = GetSize(context, 20_000);
        var stage = await BacklogStage.StartAsync(context);
        var supervisor = context.Supervise(stage.Cluster);
        var watch = Stopwatch.StartNew();
        await stage.SendMessagesAsync(messages, BacklogServices.Poison);
        await stage.DrainAsync();

        context.ReportFigure("time to drain", watch.Elapsed);
        CheckCrashes(context, supervisor);
        var parked = await stage.Database.AskAsync(
            $"select count(*) from mesh_message where state = 'failed' and args->>'number' = '{BacklogServices.Poison}'");
        context.Promise("the poison message is parked", parked == 1, $"{parked}");
        await stage.CheckMessagesAsync(messages);
    }

    private static async Task PoisonJobAsync(ScenarioContext context)
    {
        var jobs = GetSize(context, 4_000);
        var stage = await BacklogStage.StartAsync(context);
        var supervisor = context.Supervise(stage.Cluster);
        var watch = Stopwatch.StartNew();
        await stage.StartJobsAsync(jobs, BacklogServices.Poison);
        await stage.DrainAsync();

        context.ReportFigure("time to drain", watch.Elapsed);
        CheckCrashes(context, supervisor);
        var keys = await stage.Database.ReadTextAsync(
            $"select concat(string_agg(key, ' ')) from mesh_state where service = '{BacklogServices.Job}' and state->>'phase' = 'Blocked'");
        var blocked = keys.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(key => int.Parse(key, null)).ToHashSet();
        var isPoisonBlocked = blocked.Remove(BacklogServices.Poison);
        context.Promise("the poison job is blocked", isPoisonBlocked, isPoisonBlocked ? "yes" : "no");

        var runs = stage.ReadRuns(BacklogServices.Job).ToLookup(run => run.Number, run => run.RunNumber);
        var innocent = blocked.Count(number => runs[number].Count() < MaxCrashes);
        context.Promise("0 jobs are blocked that did not run in each crash", innocent == 0, $"{innocent}");
        context.ReportFigure("other jobs that ran in each crash, and are blocked", $"{blocked.Count - innocent}");
        var inflated = runs.Count(job => job.Max() > job.Count());
        context.Promise("0 jobs have a run number above their number of runs", inflated == 0, $"{inflated}");
        var completed = await stage.Database.AskAsync(BacklogStage.CountInstances(BacklogServices.Job, "Completed"));
        context.Promise("all other jobs complete", completed == jobs - blocked.Count, $"{completed:N0}");
        await Mailboxes.PromiseNoneParkedAsync(context, stage.Database.AskAsync);
    }

    /// <summary>Ends before the message is parked, because the default attempts take nine minutes.</summary>
    private static async Task FailingMessageAsync(ScenarioContext context)
    {
        var messages = GetSize(context, 20_000);
        var stage = await BacklogStage.StartAsync(context);
        var watch = Stopwatch.StartNew();
        await stage.SendMessagesAsync(messages, BacklogServices.Failing);
        await stage.WaitForCountAsync("waiting messages", BacklogStage.WaitingMessages, maximum: 1);

        context.ReportFigure("time to drain", watch.Elapsed);
        await stage.CheckMessagesAsync(messages);

        // A graceful stop stores the outcome of an attempt that is running.
        stage.Cluster[1].Terminate();
        await stage.Cluster[1].EndsWithinAsync(TimeSpan.FromMinutes(1));
        var runs = stage.ReadRuns(BacklogServices.Receiver).Count(run => run.Number == BacklogServices.Failing);
        var counted = await stage.Database.AskAsync("select failures from mesh_message");
        context.Promise("the failing message is kept, and each run is counted", runs > 0 && counted == runs, $"{counted} of {runs}");
    }

    private static async Task JoinAsync(ScenarioContext context)
    {
        var stage = await BacklogStage.StartAsync(context, nodes: 2);
        await DisturbAsync(context, stage, context.Size ?? 15_000, FewKeys, async () =>
            context.ReportFigure("time to join", await stage.JoinAsync(stage.Cluster[2])));

        var jobs = CountRunsOfNewReplica(BacklogServices.Job);
        context.Promise("the new replica runs waiting jobs", jobs > 0, $"{jobs:N0}");
        context.ReportFigure("messages on the new replica", $"{CountRunsOfNewReplica(BacklogServices.Receiver):N0}");

        int CountRunsOfNewReplica(string service) => stage.ReadRuns(service).Count(run => run.ProcessId == stage.Cluster[2].ProcessId);
    }

    private static async Task OutageAsync(ScenarioContext context)
    {
        var stage = await BacklogStage.StartAsync(context);
        await DisturbAsync(context, stage, GetSize(context, 15_000), BacklogStage.DefaultKeys, async () =>
        {
            var outage = Path.Combine(context.Folder, BacklogServices.OutageFile);
            await File.WriteAllTextAsync(outage, "");
            await context.DelayAsync(context.FullOrShort(30, 5));
            var failed = await stage.Database.AskAsync("select count(*) from mesh_message where failures > 0");
            File.Delete(outage);
            context.Promise("messages fail during the outage", failed > 0, $"{failed:N0}");
        });
    }

    private static async Task UpgradeWithStopAsync(ScenarioContext context)
    {
        var stage = await BacklogStage.StartAsync(context, nodes: 2, UpgradeScenarios.LastReleaseOf1);
        await stage.JoinAsync(stage.Cluster[2]);
        await DisturbAsync(context, stage, context.Size ?? 30_000, FewKeys, () => UpgradeScenarios.UpgradeWithStopAsync(context, stage.Cluster));
    }

    private static async Task RollAsync(ScenarioContext context)
    {
        var next = await OtherBuild.WithNextProtocolAsync();
        var stage = await BacklogStage.StartAsync(context, nodes: 2);
        await stage.JoinAsync(stage.Cluster[2]);
        await DisturbAsync(context, stage, context.Size ?? 30_000, FewKeys, async () =>
        {
            var times = await UpgradeScenarios.ReplaceAsync(stage.Cluster, next);
            context.Promise("each node stops, and joins with the next version", 90, times?.Max());
        });
    }

    /// <summary>Creates a backlog of jobs and messages, injects a fault, and checks that all work is done.</summary>
    private static async Task DisturbAsync(ScenarioContext context, BacklogStage stage, int messages, int maxKeys, Func<Task> injectFault)
    {
        var jobs = messages / 3;
        await stage.StartJobsAsync(jobs);
        await stage.WaitForCountAsync("jobs without an instance", BacklogStage.AllMessages);
        await stage.SendMessagesAsync(messages, maxKeys: maxKeys);
        var before = await CountBacklogAsync(stage);
        context.Promise("messages and jobs wait before the fault", before is { Messages: > 0, Jobs: > 0 }, $"{before}");
        await injectFault();
        var watch = Stopwatch.StartNew();
        context.ReportFigure("messages and jobs that wait after the fault", $"{await CountBacklogAsync(stage)}");
        await stage.DrainAsync();

        context.ReportFigure("time to drain after the fault", watch.Elapsed);
        await stage.CheckMessagesAsync(messages);
        await stage.CheckInstancesAsync(BacklogServices.Job, jobs);
    }

    private static async Task<BacklogSize> CountBacklogAsync(BacklogStage stage) => new(
        await stage.Database.AskAsync(BacklogStage.AllMessages),
        await stage.Database.AskAsync(BacklogStage.CountInstances(BacklogServices.Job, "Running")));

    private static void CheckCrashes(ScenarioContext context, Supervisor supervisor) =>
        context.Promise($"at most {MaxCrashes} processes end", supervisor.Ended.Count <= MaxCrashes, $"{supervisor.Ended.Count}");

    private sealed record BacklogSize(long? Messages, long? Jobs)
    {
        public override string ToString() => $"{Messages:N0} and {Jobs:N0}";
    }
}
