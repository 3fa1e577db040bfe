using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Jobs;

/// <summary>A process that stores jobs and runs them. Each job calls <see cref="JobCounter.Run"/>.</summary>
internal interface IJobNode : IContenderNode
{
    /// <summary>How many jobs may run at a time.</summary>
    const int Workers = 20;

    /// <summary>Enqueues jobs one after the other, each when the previous one is stored.</summary>
    Task EnqueueAsync(IEnumerable<int> numbers);
}
