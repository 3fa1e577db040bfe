using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Backlogs;

/// <summary>Enqueues jobs, while each worker is held at the beginning of a job. The workers run until the process ends.</summary>
/// <param name="First">The number of the first job.</param>
/// <param name="Count">The number of jobs.</param>
internal sealed record CreateBacklog(int First, int Count) : NodeCommand
{
    internal const int JobMilliseconds = 200;

    private static Task<IDisposable?>? _workers;

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var queue = (IJobNode)node;
        JobCounter.Hold();
        await (_workers ??= queue.StartWorkersAsync(cancellation));

        // Mesh's producers share transactions, and each of Hangfire's producers needs a connection.
        var producers = node is MeshContenderNode ? 128 : RunJobs.Producers;
        await Task.WhenAll(Enumerable.Range(First, Count)
            .GroupBy(number => number % producers)
            .Select(numbers => queue.EnqueueAsync(numbers, JobMilliseconds)));
        return new NodeHasFinished();
    }
}

/// <summary>Lets the workers run for a while, and holds them again. A quarter of that time is added as a warm-up.</summary>
/// <param name="Window">The time that is measured.</param>
internal sealed record MeasureWorkers(TimeSpan Window) : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        JobCounter.Release();
        await Task.Delay(Window / 4, cancellation);
        var watch = Stopwatch.StartNew();
        var (count, busyTime) = (JobCounter.Count, JobCounter.GetBusyTime());
        await Task.Delay(Window, cancellation);
        var busyWorkers = (JobCounter.GetBusyTime() - busyTime) / watch.Elapsed;
        var perSecond = (JobCounter.Count - count) / watch.Elapsed.TotalSeconds;
        JobCounter.Hold();
        var (maxRunning, repeats) = JobCounter.TakeCounts();
        return new WorkerFigures(busyWorkers, perSecond, maxRunning, repeats);
    }
}

/// <summary>The answer to <see cref="MeasureWorkers"/>.</summary>
/// <param name="BusyWorkers">The average number of jobs that were running.</param>
/// <param name="PerSecond">The jobs that ended in a second.</param>
/// <param name="MaxRunning">The most jobs that ran at a time.</param>
/// <param name="Repeats">How often a job ran that had already run.</param>
internal sealed record WorkerFigures(double BusyWorkers, double PerSecond, int MaxRunning, int Repeats) : NodeAnswer;
