using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Finds a key of the <see cref="Workload"/> that another node owns.</summary>
/// <remarks>With a single key, chance would otherwise decide which contender has to cross the network.</remarks>
internal sealed record FindRemoteKey : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        for (var index = 0; index < Workload.KeyCount; index++)
        {
            if (!await node.OwnsAsync(Workload.Keys[index]).WaitAsync(cancellation))
            {
                return new RemoteKey(index);
            }
        }

        throw new InvalidOperationException("The caller's node owns every key.");
    }
}

/// <summary>The answer to <see cref="FindRemoteKey"/>.</summary>
/// <param name="Index">The index of the key.</param>
internal sealed record RemoteKey(int Index) : NodeAnswer;
