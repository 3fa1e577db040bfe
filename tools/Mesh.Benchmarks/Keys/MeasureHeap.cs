using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Keys;

/// <summary>Collects all garbage, and returns what is left.</summary>
internal sealed record MeasureHeap : NodeCommand
{
    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        GC.WaitForPendingFinalizers();
        return Task.FromResult<NodeAnswer>(new HeapSize(GC.GetTotalMemory(forceFullCollection: true), Environment.WorkingSet));
    }
}

/// <summary>The answer to <see cref="MeasureHeap"/>.</summary>
/// <param name="Used">Bytes of live objects.</param>
/// <param name="Resident">Bytes of memory that the process occupies.</param>
internal sealed record HeapSize(long Used, long Resident) : NodeAnswer;
