namespace Mesh.Configuration;

/// <summary>The <c>mesh.links</c> section.</summary>
/// <param name="MaxOutboxBytes">Maximum number of bytes that may wait for one connection.</param>
/// <param name="HelloTimeout">How long either side waits for the other's hello.</param>
/// <param name="ReconnectMin">The first pause before dialling again.</param>
/// <param name="ReconnectMax">The longest pause before dialling again.</param>
/// <param name="MaxConnections">Maximum number of data plane connections that this node accepts.</param>
public sealed record LinkOptions(
    int MaxOutboxBytes,
    TimeSpan HelloTimeout,
    TimeSpan ReconnectMin,
    TimeSpan ReconnectMax,
    int MaxConnections)
{
    /// <summary>Up to this many members, every two nodes have a link.</summary>
    public required int FullMesh { get; init; }

    /// <summary>Beyond that: how long a link that only requests needed stays active when idle.</summary>
    public required TimeSpan IdleAfter { get; init; }

    /// <summary>Whether threads poll busy connections before they block; null lets the node decide by its processors.</summary>
    public bool? BusyPoll { get; init; }
}
