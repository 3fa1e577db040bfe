using System.Collections.Concurrent;
using System.Diagnostics;

namespace Mesh.Faults.Networks;

/// <summary>All nodes on 127.0.0.1, each with its own ports. Needs no root.</summary>
internal sealed class LoopbackNetwork : INodeNetwork
{
    private readonly ConcurrentDictionary<int, NodeAddress> _addresses = new();

    /// <inheritdoc/>
    public Network? Network => null;

    /// <inheritdoc/>
    public NodeAddress AddressOf(int number) => _addresses.GetOrAdd(number, static _ =>
        new("127.0.0.1", FreePorts.Next(), FreePorts.Next(), FreePorts.Next(), FreePorts.Next()));

    /// <inheritdoc/>
    public ProcessStartInfo StartInfo(int number, string program, IEnumerable<string> arguments) => new(program, arguments);
}
