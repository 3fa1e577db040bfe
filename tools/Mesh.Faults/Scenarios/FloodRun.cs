using System.Diagnostics;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>One run of a flood scenario: the two tenants, the measurement and the checks.</summary>
internal sealed class FloodRun(ScenarioContext context, ContainmentStage stage, bool usesMessages)
{
    private const int StepsNotReported = 2547;
    private const int WarmUpJobs = 30;
    private const int Producers = 32;
    private const int BatchSize = 5_000;
    private const double QuietIntervalSeconds = 0.25;
    private const double MaxQuietWaitSeconds = 15;
    private const double StallSeconds = 30;
    private const double SecondsAfterEnqueue = 20;

    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(35);

    private readonly int _total = context.Size ?? context.FullOrShort(100_000, 5_000);
    private readonly int[] _processes = [.. stage.Cluster.Nodes.Select(node => node.ProcessId)];
    private readonly List<QuietStart> _quietStarts = [];
    private readonly DateTimeOffset _began = Now;
    private DateTimeOffset? _measuredUntil;
    private long _peakBytes;
    private int _enqueued;
    private int _slowDowns;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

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
        using var bigTenant = stage.CreateCaller();
        using var quietTenant = stage.CreateCaller();
        using var stopping = new CancellationTokenSource();
        var enqueuing = EnqueueAsync(bigTenant, stopping.Token);
        var failure = await WatchAsync(quietTenant, enqueuing);
        _measuredUntil ??= Now;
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

    /// <summary>Enqueues the big tenant's jobs, and returns when the last one was accepted.</summary>
    private async Task<DateTimeOffset> EnqueueAsync(RepeatingCaller caller, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = usesMessages ? 1 : Producers, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(Enumerable.Range(0, _total).Chunk(usesMessages ? BatchSize : 1), options, async (numbers, token) =>
        {
            var call = CreateStart(usesMessages, numbers[0], numbers.Length) with { GiveUpAfter = AttemptTimeout };
            while (!(await caller.CallAsync(call)).IsReplied)
            {
                Interlocked.Increment(ref _slowDowns);
                await Task.Delay(TimeSpan.FromSeconds(0.5), token);
            }

            Interlocked.Add(ref _enqueued, numbers.Length);
        });
        return Now;
    }

    /// <summary>Starts the quiet tenant's jobs until each job of the flood has begun.</summary>
    /// <returns>Why the run has stopped early; null if it has not.</returns>
    private async Task<string?> WatchAsync(RepeatingCaller caller, Task<DateTimeOffset> enqueuing)
    {
        var sinceProgress = Stopwatch.StartNew();
        var begunBefore = 0;
        while (true)
        {
            for (var start = 0; start < 1 / QuietIntervalSeconds; start++)
            {
                var number = -(WarmUpJobs + _quietStarts.Count + 1);
                _quietStarts.Add(new(number, Now, caller.CallAsync(CreateStart(usesMessages, number) with { GiveUpAfter = AttemptTimeout })));
                await context.DelayAsync(QuietIntervalSeconds);
            }

            _peakBytes = Math.Max(_peakBytes, _processes.Max(process => Footprint.Of(process)?.Bytes ?? 0));
            await EndMeasurementIfDueAsync(enqueuing);
            var runs = stage.Backlog.ReadRuns(FloodServices.Job);
            if (runs.Count >= begunBefore + FloodServices.Slots)
            {
                begunBefore = runs.Count;
                sinceProgress.Restart();
            }

            if (FindFailure(sinceProgress.Elapsed) is { } failure)
            {
                return $"after {(Now - _began).TotalSeconds:0} s, {failure}";
            }

            if (enqueuing.IsCompleted && runs.Count >= _total)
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

        return sinceProgress.TotalSeconds > StallSeconds ? $"fewer than {FloodServices.Slots} jobs had begun in {StallSeconds} s" : null;
    }

    /// <summary>Makes the remaining jobs short. The measurement has a time limit, because back pressure can stretch the enqueue.</summary>
    private async Task EndMeasurementIfDueAsync(Task<DateTimeOffset> enqueuing)
    {
        var isDue = (Now - _began).TotalSeconds > context.FullOrShort(120, 30)
            || (enqueuing.IsCompleted && (Now - await enqueuing).TotalSeconds > SecondsAfterEnqueue);
        if (_measuredUntil is null && isDue)
        {
            _measuredUntil = Now;
            await File.WriteAllTextAsync(Path.Combine(context.Folder, FloodServices.ShortJobsFile), "");
        }
    }

    private async Task CheckCompletionAsync()
    {
        var expected = _total + WarmUpJobs + _quietStarts.Count;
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
        var window = _measuredUntil!.Value - _began;
        var begun = stage.Backlog.ReadRuns(FloodServices.Job)
            .Concat(stage.Backlog.ReadRuns(FloodServices.QuietRuns))
            .Count(run => run.Time >= _began && run.Time < _measuredUntil);
        var busy = begun * (FloodServices.WorkTime / window) / FloodServices.Slots;
        context.ReportFigure("busy time of the slots, target 90%", $"{busy:P0}, with {begun:N0} jobs in {window.TotalSeconds:0} s");

        var waits = GetQuietWaits(_quietStarts.Where(start => start.Time < _measuredUntil)).Order().ToList();
        context.ReportFigure("median wait of the quiet tenant, target 2 s", TimeSpan.FromSeconds(waits[waits.Count / 2]));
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
