using System.Globalization;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Keys;

/// <summary>Sends one request to each of many keys, so that each has an actor afterwards.</summary>
/// <param name="First">The number of the first key.</param>
/// <param name="Count">How many.</param>
internal sealed record ActivateKeys(int First, int Count) : NodeCommand
{
    private const int InFlight = 64;

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var payload = new byte[Workload.PayloadBytes];
        var options = new ParallelOptions { MaxDegreeOfParallelism = InFlight, CancellationToken = cancellation };
        await Parallel.ForAsync(First, First + Count, options, async (number, _) =>
        {
            var key = string.Create(CultureInfo.InvariantCulture, $"customer-{number:D8}");
            if (!await node.EchoAsync(key, payload))
            {
                throw new InvalidDataException($"The answer of {key} has another length.");
            }
        });
        return new NodeHasFinished();
    }
}
