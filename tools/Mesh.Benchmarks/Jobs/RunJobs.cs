using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Enqueues jobs as fast as they are stored, and waits until all have run.</summary>
/// <param name="Count">The number of jobs.</param>
internal sealed record RunJobs(int Count) : NodeCommand
{
    internal const int Producers = 16;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var first = JobCounter.Count;
        var watch = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(first, Count).GroupBy(number => number % Producers).Select(((IJobNode)node).EnqueueAsync));
        var enqueued = watch.Elapsed;
        while (JobCounter.Count < first + Count)
        {
            await Task.Delay(PollInterval, cancellation);
        }

        return new JobTimes(enqueued.TotalSeconds, watch.Elapsed.TotalSeconds);
    }
}

/// <summary>The answer to <see cref="RunJobs"/>. Both times begin with the first job.</summary>
/// <param name="EnqueuedSeconds">The time until the last job was stored.</param>
/// <param name="Seconds">The time until the last job had run.</param>
internal sealed record JobTimes(double EnqueuedSeconds, double Seconds) : NodeAnswer;
