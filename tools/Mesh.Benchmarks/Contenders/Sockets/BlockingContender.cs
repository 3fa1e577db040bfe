namespace Mesh.Benchmarks.Contenders.Sockets;

/// <summary>The same as <see cref="SocketsContender"/>, with a blocking thread for each connection instead of pipes.</summary>
internal sealed class BlockingContender : IContender
{
    /// <inheritdoc/>
    public string Name => "sockets-blocking";

    /// <inheritdoc/>
    public string Description =>
        "a baseline without a framework for one request at a time: the same frames, a thread that blocks in recv for each connection";

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation) =>
        Task.FromResult<IContenderNode>(new SocketsNode(
            place,
            port => new BlockingEchoServer(port),
            (socket, slots) => new BlockingPeer(socket, slots)));
}
