using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Soak;

/// <summary>Runs an ordinary full garbage collection, which keeps the process's free memory, and returns what is left.</summary>
internal sealed record MeasureLiveHeap : NodeCommand
{
    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        GC.Collect();
        return Task.FromResult<NodeAnswer>(new HeapSize(GC.GetTotalMemory(forceFullCollection: false), Environment.WorkingSet));
    }
}
