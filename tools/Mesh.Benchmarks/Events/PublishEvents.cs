using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Events;

/// <summary>Publishes events as fast as they are accepted, each by a call of its own.</summary>
/// <param name="Key">The key of the topic, or of the stream.</param>
/// <param name="Count">How many.</param>
internal sealed record PublishEvents(string Key, int Count) : NodeCommand
{
    internal const int InFlight = 64;

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var left = Count;
        await Task.WhenAll(Enumerable.Range(0, InFlight).Select(async publisher =>
        {
            while (Interlocked.Decrement(ref left) >= 0 && !cancellation.IsCancellationRequested)
            {
                await ((IEventNode)node).PublishAsync(Key, publisher);
            }
        }));
        return new NodeHasFinished();
    }
}
