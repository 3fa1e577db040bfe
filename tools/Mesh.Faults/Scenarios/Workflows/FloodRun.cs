using System.Diagnostics;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>One run of a flood scenario: the two tenants, the measurement and the checks.</summary>
/// <remarks>A small flood of slow jobs shows how busy the slots are. The large flood follows, with jobs that return at once.</remarks>
internal sealed class FloodRun(ScenarioContext context, ContainmentStage stage, bool usesMessages)
{
    private const int StepsNotReported = 2547;
    private const int WarmUpJobs = 30;
    private const int Producers = 32;
    private const int BatchSize = 5_000;
    private const double QuietIntervalSeconds = 0.25;
    private const double MaxQuietWaitSeconds = 15;
    private const double StallSeconds = 30;
    private const double ProgressSeconds = 30;
    private const double MinJobsPerSecond = 25;

    /// <summary>More jobs than the narrow limit can run during the measurement.</summary>
    private const int SlowJobs = 1_500;

    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan Measurement = TimeSpan.FromSeconds(25);

    private readonly int _total = context.Size ?? context.FullOrShort(100_000, 5_000);
    private readonly int[] _processes = [.. stage.Cluster.Nodes.Select(node => node.ProcessId)];
    private readonly List<QuietStart> _quietStarts = [];
    private readonly DateTimeOffset _began = Now;
    private long _peakBytes;
    private int _enqueued;
    private int _slowDowns;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private DateTimeOffset MeasuredUntil => _began + Measurement;

    private int AllJobs => SlowJobs + _total;

    internal static async Task RunAsync(ScenarioContext context, bool usesMessages)
    {
        var stage = await ContainmentStage.StartAsync(context);
        using var caller = stage.CreateCaller();
        await Task.WhenAll(Enumerable.Range(-WarmUpJobs, WarmUpJobs).Select(number =>
            ContainmentStage.RequireReplyAsync(caller, CreateStart(usesMessages, number))));
        if (!await stage.WaitUntilAsync(60, async () => await stage.CountCompletedAsync(FloodServices.Job) == WarmUpJobs))
        {
            throw new TimeoutException("The jobs before the flood did not complete within a minute.");
        }

        await new FloodRun(context, stage, usesMessages).FloodAsync();
    }

    /// <summary>Returns the call that starts a job, or that sends the starts of several jobs.</summary>
    private static Call CreateStart(bool usesMessages, int first, int count = 1) => usesMessages
        ? new(FloodServices.Sender, FloodServices.GetKey(first), "send", new { first, count }) { Turn = Math.Abs(first) }
        : new(FloodServices.Job, FloodServices.GetKey(first), "start", new { input = first }) { Turn = Math.Abs(first) };

    private async Task FloodAsync()
    {
        context.ExtendTimeLimit(TimeSpan.FromSeconds(_total / MinJobsPerSecond));
        using var bigTenant = stage.CreateCaller();
        using var quietTenant = stage.CreateCaller();
        using var stopping = new CancellationTokenSource();
        var enqueuing = EnqueueBothAsync(bigTenant, stopping.Token);
        var failure = await WatchAsync(quietTenant, enqueuing);
        await stopping.CancelAsync();

        context.Promise("the jobs of both tenants keep running", failure is null, failure ?? "yes");
        if (failure is null)
        {
            await Task.WhenAll(_quietStarts.Select(start => start.Result));
            await CheckCompletionAsync();
        }

        var refused = CountRefusedStarts();
        context.Promise(
            "no start of the quiet tenant is refused", refused == 0, $"{refused} of {_quietStarts.Count:N0} {quietTenant.FirstUnwanted}".TrimEnd());
        var unreported = stage.ReadLog().Count(line => line.EventId == StepsNotReported);
        context.Promise("no result of a step is refused", unreported == 0, $"event {StepsNotReported} was logged {unreported} times");
        stage.PromiseNoProcessEnded();
        ReportFigures();
    }

    private async Task EnqueueBothAsync(RepeatingCaller caller, CancellationToken cancellationToken)
    {
        var measuring = Task.Delay(Measurement, cancellationToken);
        await EnqueueAsync(caller, FloodServices.FirstSlowJob, SlowJobs, cancellationToken);
        await measuring;
        await EnqueueAsync(caller, 0, _total, cancellationToken);
    }

    /// <summary>Enqueues jobs of the big tenant, and returns when the last one was accepted.</summary>
    private async Task EnqueueAsync(RepeatingCaller caller, int first, int count, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = usesMessages ? 1 : Producers, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(Enumerable.Range(first, count).Chunk(usesMessages ? BatchSize : 1), options, async (numbers, token) =>
        {
            var call = CreateStart(usesMessages, numbers[0], numbers.Length) with { GiveUpAfter = AttemptTimeout };
            while (!(await caller.CallAsync(call)).IsReplied)
            {
                Interlocked.Increment(ref _slowDowns);
                await Task.Delay(TimeSpan.FromSeconds(0.5), token);
            }

            Interlocked.Add(ref _enqueued, numbers.Length);
        });
    }

    /// <summary>Starts the quiet tenant's jobs until each job of the flood has begun.</summary>
    /// <returns>Why the run has stopped early; null if it has not.</returns>
    private async Task<string?> WatchAsync(RepeatingCaller caller, Task enqueuing)
    {
        var sinceProgress = Stopwatch.StartNew();
        var sincePrint = Stopwatch.StartNew();
        var (begunBefore, begunAtPrint) = (0, 0);
        while (true)
        {
            for (var start = 0; start < 1 / QuietIntervalSeconds; start++)
            {
                var number = -(WarmUpJobs + _quietStarts.Count + 1 + (Now < MeasuredUntil ? FloodServices.FirstSlowJob : 0));
                _quietStarts.Add(new(number, Now, caller.CallAsync(CreateStart(usesMessages, number) with { GiveUpAfter = AttemptTimeout })));
                await context.DelayAsync(QuietIntervalSeconds);
            }

            _peakBytes = Math.Max(_peakBytes, _processes.Max(process => Footprint.Of(process)?.Bytes ?? 0));
            var runs = stage.Backlog.ReadRuns(FloodServices.Job);
            if (runs.Count >= begunBefore + FloodServices.NarrowSlots)
            {
                begunBefore = runs.Count;
                sinceProgress.Restart();
            }

            if (sincePrint.Elapsed.TotalSeconds >= ProgressSeconds)
            {
                PrintProgress(runs.Count, (runs.Count - begunAtPrint) / sincePrint.Elapsed.TotalSeconds);
                begunAtPrint = runs.Count;
                sincePrint.Restart();
            }

            if (FindFailure(sinceProgress.Elapsed) is { } failure)
            {
                return $"after {(Now - _began).TotalSeconds:0} s, {failure}";
            }

            if (enqueuing.IsCompleted && runs.Count >= AllJobs)
            {
                return null;
            }
        }
    }

    private string? FindFailure(TimeSpan sinceProgress)
    {
        if (stage.Supervisor.Ended.Count > 0)
        {
            return "a process had ended";
        }

        if (CountRefusedStarts() > 0)
        {
            return "a start of the quiet tenant had failed";
        }

        if (GetQuietWaits(_quietStarts).Max() > MaxQuietWaitSeconds)
        {
            return $"a job of the quiet tenant had waited for more than {MaxQuietWaitSeconds} s";
        }

        return sinceProgress.TotalSeconds > StallSeconds
            ? $"fewer than {FloodServices.NarrowSlots} jobs had begun in {StallSeconds} s"
            : null;
    }

    /// <summary>Prints the figures so far, so that a run that is cut off still has a result.</summary>
    private void PrintProgress(int begun, double jobsPerSecond)
    {
        var waits = GetQuietWaits(_quietStarts).Order().ToList();
        Console.WriteLine(
            $"  {(Now - _began).TotalSeconds:0} s: {_enqueued:N0} jobs enqueued, {begun:N0} of {AllJobs:N0} begun, "
            + $"{jobsPerSecond:0} per second; wait of the quiet tenant: median {waits[waits.Count / 2]:0.0} s, "
            + $"longest {waits[^1]:0.0} s; {_peakBytes >> 20} MiB");
    }

    private async Task CheckCompletionAsync()
    {
        var expected = AllJobs + WarmUpJobs + _quietStarts.Count;
        long? completed = null;
        await stage.WaitUntilAsync(StallSeconds, async () => (completed = await stage.CountCompletedAsync(FloodServices.Job)) == expected);
        var runs = stage.Backlog.ReadRuns(FloodServices.Job).Concat(stage.Backlog.ReadRuns(FloodServices.QuietRuns)).ToList();
        var repeated = runs.Count - runs.DistinctBy(run => run.Number).Count();
        context.Promise(
            $"each of {expected:N0} jobs completes, and runs once",
            completed == expected && repeated == 0,
            $"{completed:N0} completed, {repeated:N0} repeated runs");
        await Mailboxes.PromiseNoneParkedAsync(context, stage.Backlog.Database.AskAsync);
        context.ReportFigure("time until all jobs have completed", Now - _began);
    }

    private void ReportFigures()
    {
        var begun = stage.Backlog.ReadRuns(FloodServices.Job)
            .Concat(stage.Backlog.ReadRuns(FloodServices.QuietRuns))
            .Count(run => run.Time >= _began && run.Time < MeasuredUntil);
        var busy = begun * (FloodServices.WorkTime / Measurement) / FloodServices.NarrowSlots;
        context.ReportFigure("busy time of the slots, target 90%", $"{busy:P0}, with {begun:N0} jobs in {Measurement.TotalSeconds:0} s");

        var waits = GetQuietWaits(_quietStarts.Where(start => start.Time < MeasuredUntil)).Order().ToList();
        context.ReportFigure("median wait of the quiet tenant, target 2 s", TimeSpan.FromSeconds(waits[waits.Count / 2]));
        if (GetQuietWaits(_quietStarts.Where(start => start.Time >= MeasuredUntil)).Order().ToList() is { Count: > 0 } later)
        {
            context.ReportFigure("median wait of the quiet tenant in the large flood", TimeSpan.FromSeconds(later[later.Count / 2]));
        }

        context.ReportFigure("longest wait of the quiet tenant", TimeSpan.FromSeconds(GetQuietWaits(_quietStarts).Max()));
        context.ReportFigure("jobs that the big tenant has enqueued", $"{_enqueued:N0}, with {_slowDowns:N0} repeated attempts");
        context.ReportFigure("peak memory of a replica", $"{_peakBytes >> 20} MiB");
    }

    private int CountRefusedStarts() => _quietStarts.Count(start => start.Result is { IsCompleted: true, Result.IsReplied: false });

    /// <summary>Returns the seconds from each start to its step. A job that has not begun counts with its wait so far.</summary>
    private IEnumerable<double> GetQuietWaits(IEnumerable<QuietStart> starts)
    {
        var now = Now;
        var begun = stage.Backlog.ReadRuns(FloodServices.QuietRuns).ToLookup(run => run.Number, run => run.Time);
        return starts.Select(start => (begun[start.Number].DefaultIfEmpty(now).Min() - start.Time).TotalSeconds);
    }

    private sealed record QuietStart(int Number, DateTimeOffset Time, Task<CallResult> Result);
}
