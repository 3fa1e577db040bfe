using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Events;

/// <summary>Adds listeners to a process.</summary>
/// <param name="Key">What they listen to.</param>
/// <param name="Count">How many.</param>
internal sealed record AddListeners(string Key, int Count) : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        for (var listener = 0; listener < Count; listener++)
        {
            await ((IEventNode)node).ListenAsync(Key).WaitAsync(cancellation);
        }

        return new NodeHasFinished();
    }
}
