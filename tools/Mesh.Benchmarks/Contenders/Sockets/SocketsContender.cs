namespace Mesh.Benchmarks.Contenders.Sockets;

/// <summary>The limit of the machine: one TCP connection from the caller to each node, with batched requests.</summary>
/// <remarks>It has no membership, no deadlines, no failover, no limits and no metrics, so it is no real alternative.</remarks>
internal sealed class SocketsContender : IContender
{
    /// <inheritdoc/>
    public string Name => "sockets";

    /// <inheritdoc/>
    public string Description =>
        "a baseline without a framework: TCP and System.IO.Pipelines, owner by hash on the caller, batched writes";

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation) =>
        Task.FromResult<IContenderNode>(new SocketsNode(
            place, port => new EchoServer(port), (socket, slots) => new PeerConnection(socket, slots)));
}
