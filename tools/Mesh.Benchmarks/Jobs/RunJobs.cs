using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Enqueues jobs as fast as they are stored, and waits until each of them has run.</summary>
/// <param name="Count">The number of jobs.</param>
/// <param name="Milliseconds">How long each job takes.</param>
internal sealed record RunJobs(int Count, int Milliseconds) : NodeCommand
{
    internal const int Producers = 16;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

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

        var (maxRunning, repeats) = JobCounter.TakeCounts();
        return new JobResults(enqueued.TotalSeconds, watch.Elapsed.TotalSeconds, maxRunning, repeats)
        {
            Kept = await queue.CountKeptAsync(cancellation),
        };
    }
}

/// <summary>The answer to <see cref="RunJobs"/>. Both times begin with the first job.</summary>
/// <param name="EnqueuedSeconds">The time until the last job was stored.</param>
/// <param name="Seconds">The time until the last job had run.</param>
/// <param name="MaxRunning">The most jobs that ran at a time.</param>
/// <param name="Repeats">How often a job ran that had already run.</param>
internal sealed record JobResults(double EnqueuedSeconds, double Seconds, int MaxRunning, int Repeats) : NodeAnswer
{
    /// <summary>See <see cref="IJobNode.CountKeptAsync"/>. If it grows with each round, the deletion falls behind.</summary>
    public long? Kept { get; init; }
}
