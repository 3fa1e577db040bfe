using Mesh.Hosting;
using Mesh.TestKit.Network;
using Mesh.Transport;
using Microsoft.Extensions.Hosting;

namespace Mesh.TestKit.Nodes;

/// <summary>Opens a node's data plane in memory, in place of <see cref="ConnectionServer"/>. There is no port for <c>pbm</c>.</summary>
internal sealed class NodeServer(MeshRuntime runtime, MemoryNetwork network) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        network.Listen(runtime.Options.Node.Port, connection => new InboundLink(connection, runtime.Plane).RunAsync());
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
