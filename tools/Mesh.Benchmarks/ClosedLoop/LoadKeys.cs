using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Sends one request to each key of a slice.</summary>
/// <param name="Keys">The keys.</param>
internal sealed record LoadKeys(KeySlice Keys) : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = cancellation };
        await Parallel.ForEachAsync(Workload.Keys.Slice(Keys.First, Keys.Count), options, async (key, _) =>
        {
            if (!await node.EchoAsync(key, Workload.Payload))
            {
                throw new InvalidDataException($"The key {key} returned an unexpected reply.");
            }
        });
        return new NodeHasFinished();
    }
}
