using System.Diagnostics;
using Mesh.Faults.Records;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Messages and jobs that end their process, in a backlog of innocent work on three supervised replicas.</summary>
internal static class CulpritScenarios
{
    /// <summary>Other events also name the keys that were running in a crash, but do not point to a suspect.</summary>
    private const int SuspectRunsAlone = 2813;

    /// <summary>The crashes that a job can cause. A message causes at most three.</summary>
    private const int MaxCrashesPerCulprit = 4;

    /// <summary>The replicas note the size of their cluster in each sweep, and must know it before the first crash.</summary>
    private const double SecondsToNoteSize = 2;

    /// <summary>Longer than a suspect may wait for a lost replica.</summary>
    private const double StallSeconds = 180;

    internal static Scenario[] All { get; } =
    [
        Create("65", "a message ends its process", messages: 1, jobs: 0),
        Create("65b", "a job ends its process", messages: 0, jobs: 1),
        Create("65c", "five culprits end their processes", messages: 3, jobs: 2),
    ];

    private static Scenario Create(string row, string fault, int messages, int jobs)
    {
        int[] numbers = [.. Enumerable.Range(BacklogServices.LastCulprit - messages - jobs + 1, messages + jobs)];
        return new(row, $"three replicas: {fault}", Tier.Night, Needs.Postgres, context =>
            RunAsync(context, numbers[..messages], numbers[messages..]));
    }

    private static async Task RunAsync(ScenarioContext context, int[] badMessages, int[] badJobs)
    {
        var messages = context.Size ?? context.FullOrShort(20_000, 200);
        var jobs = messages / 5;
        var culprits = badMessages.Length + badJobs.Length;
        var stage = await ContainmentStage.StartAsync(context);
        stage.Supervisor.BetweenStarts = TimeSpan.FromSeconds(context.FullOrShort(4, 1));
        await context.DelayAsync(SecondsToNoteSize);
        var readiness = new ReadinessWatch(stage.Cluster, excusesFirstCrashes: culprits > 1);
        var watch = Stopwatch.StartNew();
        var sending = Task.WhenAll(stage.Backlog.SendMessagesAsync(messages, badMessages), stage.Backlog.StartJobsAsync(jobs, badJobs));
        var failure = await WatchAsync(context, stage, readiness, sending, culprits);

        context.Promise(
            $"at least one replica is ready{(culprits > 1 ? ", except for first crashes" : " at all times")}",
            readiness.Violation is null,
            readiness.Violation ?? "yes");
        context.Promise("the backlog drains", failure is null, failure ?? $"in {watch.Elapsed.TotalSeconds:0} s");
        var runs = ReadCulpritRuns(stage);
        var crashes = runs.GroupBy(run => run.ProcessId, (_, crash) => crash.Min(run => run.Time)).Order().ToList();
        context.ReportFigure(
            "crashes, in seconds after the first", string.Join(", ", crashes.Select(time => $"{(time - crashes[0]).TotalSeconds:0}")));
        context.ReportFigure("fewest ready replicas", $"{readiness.FewestReady}");
        if (failure is not null)
        {
            return;
        }

        CheckLog(context, stage, runs, culprits);
        var bystanders = await FindParkedBystandersAsync(stage, runs);
        context.ReportFigure("messages whose last attempt ended in a culprit's first crash", $"{bystanders.Length}");
        await CheckOnlyCulpritsAreStoppedAsync(context, stage, [.. badMessages, .. bystanders], badJobs);
        await stage.Backlog.CheckMessagesAsync(messages, bystanders.Length);
        var completed = await stage.CountCompletedAsync(BacklogServices.Job);
        context.Promise($"each of {jobs:N0} other jobs completes", completed == jobs, $"{completed:N0}");
    }

    /// <summary>Watches the replicas until the backlog has drained.</summary>
    /// <returns>Why the run has stopped early; null if it has not.</returns>
    private static async Task<string?> WatchAsync(
        ScenarioContext context, ContainmentStage stage, ReadinessWatch readiness, Task sending, int culprits)
    {
        var unfinished = $"select ({BacklogStage.WaitingMessages}) + ({BacklogStage.CountInstances(BacklogServices.Job, "Running")})";
        var sinceProgress = Stopwatch.StartNew();
        long? before = null;
        while (true)
        {
            for (var sample = 0; sample < 4; sample++)
            {
                await readiness.SampleAsync(() => ReadCulpritRuns(stage));
                await context.DelayAsync(0.25);
            }

            var isSent = sending.IsCompleted;
            await (isSent ? sending : Task.CompletedTask);
            var count = await stage.Backlog.Database.AskAsync(unfinished);
            if (isSent && count == 0)
            {
                return null;
            }

            if (count != before)
            {
                before = count;
                sinceProgress.Restart();
            }

            if (readiness.Violation is not null)
            {
                return $"stopped at the outage, with {count:N0} messages and jobs left";
            }

            if (stage.Supervisor.Ended.Count > culprits * MaxCrashesPerCulprit)
            {
                return $"stopped after {stage.Supervisor.Ended.Count} processes had ended";
            }

            if (sinceProgress.Elapsed.TotalSeconds > StallSeconds)
            {
                return $"{count:N0} messages and jobs made no progress for {StallSeconds} s";
            }
        }
    }

    private static List<BacklogRun> ReadCulpritRuns(ContainmentStage stage) =>
    [
        .. stage.Backlog.ReadRuns(BacklogServices.Receiver)
            .Concat(stage.Backlog.ReadRuns(BacklogServices.Job))
            .Where(run => run.Number <= BacklogServices.LastCulprit),
    ];

    /// <summary>A culprit is no suspect before its first crash, so that crash can end the last attempt of a healthy suspect.</summary>
    private static async Task<int[]> FindParkedBystandersAsync(ContainmentStage stage, List<BacklogRun> culpritRuns)
    {
        var firstCrashes = culpritRuns.GroupBy(run => run.Number, (_, runs) => runs.MinBy(run => run.Time)!.ProcessId).ToHashSet();
        var parked = await stage.Backlog.Database.ReadTextAsync(
            "select concat(string_agg(args->>'number', ' ')) from mesh_message where state = 'failed' and (args->>'number')::int >= 0");
        var attempts = stage.Backlog.ReadRuns(BacklogServices.Receiver).OrderBy(run => run.Time).ToLookup(run => run.Number);
        return
        [
            .. parked.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(number => int.Parse(number, null))
                .Where(number => attempts[number].LastOrDefault() is { } last && firstCrashes.Contains(last.ProcessId)),
        ];
    }

    /// <summary>Checks that the log has named each culprit's key before its last run, which is the one that runs alone.</summary>
    private static void CheckLog(ScenarioContext context, ContainmentStage stage, List<BacklogRun> runs, int culprits)
    {
        var log = stage.ReadLog().Where(line => line.EventId == SuspectRunsAlone).ToList();

        // The crash can discard the queued log event. The line on standard error is written before the run begins.
        var announced = stage.Cluster.Nodes
            .SelectMany(node => File.ReadLines(node.OutputPath))
            .Where(line => line.StartsWith("Mesh: crash suspect runs alone", StringComparison.Ordinal))
            .ToList();
        var named = runs.GroupBy(run => run.Number).Count(culprit =>
            announced.Exists(line => line.Contains($"{Math.Abs(culprit.Key)}", StringComparison.Ordinal))
            || log.Exists(line => line.Mentions($"{Math.Abs(culprit.Key)}") && line.Time <= culprit.Max(run => run.Time)));
        context.Promise("the log names each culprit before it runs alone", named == culprits, $"{named} of {culprits}");
    }

    private static async Task CheckOnlyCulpritsAreStoppedAsync(ScenarioContext context, ContainmentStage stage, int[] badMessages, int[] badJobs)
    {
        await CheckKeysAsync("parked", "args->>'number'", "mesh_message where state = 'failed'", badMessages);
        await CheckKeysAsync("blocked", "key", $"mesh_state where service = '{BacklogServices.Job}' and state->>'phase' = 'Blocked'", badJobs);

        async Task CheckKeysAsync(string outcome, string number, string rows, IEnumerable<int> expected)
        {
            var text = await stage.Backlog.Database.ReadTextAsync($"select concat(string_agg({number}, ' ')) from {rows}");
            var keys = text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(key => int.Parse(key, null)).Order().ToList();
            context.Promise(
                $"exactly the culprits are {outcome}",
                keys.SequenceEqual(expected.Order()),
                $"{keys.Count}: [{string.Join(", ", keys.Take(10))}]");
        }
    }
}
