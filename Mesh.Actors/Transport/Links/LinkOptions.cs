namespace Mesh.Configuration;

/// <summary>The settings of the connections that carry requests between nodes (<c>mesh.links</c>).</summary>
/// <param name="MaxOutboxBytes">The maximum number of bytes in the send buffer of one connection.</param>
/// <param name="HelloTimeout">How long each side of a new connection waits for the other side's handshake.</param>
/// <param name="ReconnectMin">The initial delay before a reconnect.</param>
/// <param name="ReconnectMax">The maximum delay before a reconnect.</param>
/// <param name="MaxConnections">The maximum number of data plane connections that this node accepts.</param>
internal sealed record LinkOptions(
    int MaxOutboxBytes,
    TimeSpan HelloTimeout,
    TimeSpan ReconnectMin,
    TimeSpan ReconnectMax,
    int MaxConnections)
{
    /// <summary>The maximum cluster size at which every node keeps a connection to every other node.</summary>
    public required int FullMesh { get; init; }

    /// <summary>In a cluster larger than <see cref="FullMesh"/>, how long an on-demand connection stays open while it is idle.</summary>
    public required TimeSpan IdleAfter { get; init; }

    /// <summary>
    /// Whether threads poll busy connections before they block. With null, the node decides based on the available processors.
    /// </summary>
    public bool? BusyPoll { get; init; }
}
