using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Jobs;

/// <summary>A process that stores jobs and runs them. The code of each job is in <see cref="JobCounter"/>.</summary>
internal interface IJobNode : IContenderNode
{
    /// <summary>How many jobs may run at a time.</summary>
    const int Workers = 20;

    /// <summary>Starts the workers for one measurement, and returns what stops them; null if idle workers cost nothing.</summary>
    Task<IDisposable?> StartWorkersAsync(CancellationToken cancellationToken) => Task.FromResult<IDisposable?>(null);

    /// <summary>Counts the jobs that are not deleted yet. Only a run with a <see cref="JobRetention"/> calls this method.</summary>
    Task<long> CountStoredAsync(CancellationToken cancellationToken) => throw new NotSupportedException($"{GetType()} does not count its jobs.");

    /// <summary>Enqueues jobs one after the other, each when the previous one is stored.</summary>
    Task EnqueueAsync(IEnumerable<int> numbers, int milliseconds);
}
