using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Enqueues jobs as fast as they are stored, and waits until each of them has run.</summary>
/// <remarks>With a <see cref="JobRetention"/>, the command also waits until each job is deleted.</remarks>
/// <param name="Count">The number of jobs.</param>
/// <param name="Milliseconds">How long each job takes.</param>
internal sealed record RunJobs(int Count, int Milliseconds) : NodeCommand
{
    internal const int Producers = 16;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan DeletionPollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxDeletionDelay = TimeSpan.FromSeconds(20);

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var queue = (IJobNode)node;
        using var workers = await queue.StartWorkersAsync(cancellation);
        var first = JobCounter.Count;
        var watch = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(first, Count)
            .GroupBy(number => number % Producers)
            .Select(numbers => queue.EnqueueAsync(numbers, Milliseconds)));
        var enqueued = watch.Elapsed;
        while (JobCounter.Count < first + Count)
        {
            await Task.Delay(PollInterval, cancellation);
        }

        var ran = watch.Elapsed;
        var deletion = JobRetention.Current is { } retention
            ? await WaitForDeletionAsync(queue, retention.KeepFor + MaxDeletionDelay, cancellation)
            : null;

        // A job that is still stored could run again, so the repeats are counted last.
        var (maxRunning, repeats) = JobCounter.TakeCounts();
        return new JobResults(enqueued.TotalSeconds, ran.TotalSeconds, maxRunning, repeats) { Deletion = deletion };
    }

    private static async Task<LateDeletion> WaitForDeletionAsync(IJobNode queue, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        var jobs = await queue.CountStoredAsync(cancellationToken);
        var left = jobs;
        while (left > 0 && watch.Elapsed < timeout)
        {
            await Task.Delay(DeletionPollInterval, cancellationToken);
            left = await queue.CountStoredAsync(cancellationToken);
        }

        return new(jobs, watch.Elapsed.TotalSeconds, left);
    }
}

/// <summary>The answer to <see cref="RunJobs"/>. Both times begin with the first job.</summary>
/// <param name="EnqueuedSeconds">The time until the last job was stored.</param>
/// <param name="Seconds">The time until the last job had run.</param>
/// <param name="MaxRunning">The most jobs that ran at a time.</param>
/// <param name="Repeats">How often a job ran that had already run.</param>
internal sealed record JobResults(double EnqueuedSeconds, double Seconds, int MaxRunning, int Repeats) : NodeAnswer
{
    /// <summary>Null if the run does not measure deletion.</summary>
    public LateDeletion? Deletion { get; init; }
}

/// <summary>The deletion that remained when the last job had run.</summary>
/// <param name="Jobs">The jobs that were still stored.</param>
/// <param name="Seconds">The time until those jobs were deleted.</param>
/// <param name="Undeleted">The jobs that were still stored when the wait timed out.</param>
internal sealed record LateDeletion(long Jobs, double Seconds, long Undeleted);
