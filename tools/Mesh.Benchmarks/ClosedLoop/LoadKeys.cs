using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Sends one request to each key of the <see cref="Workload"/>.</summary>
internal sealed record LoadKeys : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = cancellation };
        await Parallel.ForEachAsync(Workload.Keys, options, async (key, _) =>
        {
            if (!await node.EchoAsync(key, Workload.Payload))
            {
                throw new InvalidDataException($"The key {key} returned an unexpected reply.");
            }
        });
        return new NodeHasFinished();
    }
}
