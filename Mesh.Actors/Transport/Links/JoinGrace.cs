using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The time that a new replica has for its first connections. Thread-safe.</summary>
/// <remarks>
/// All members connect to a new replica at once, while it is still compiling its code. If they gave up after the usual time and dialed again,
/// a replica with little processor time would complete no handshake, and the cluster would remove it.
/// </remarks>
internal sealed class JoinGrace(TimeProvider clock, bool isReplica)
{
    /// <summary>With the resolver's wait, a replica that hangs at its join is still removed within 30 s.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    private long _endTicks = long.MinValue; // monotonic

    /// <summary>Whether any member is new to this node.</summary>
    public bool IsRunning => isReplica && clock.Monotonic().Ticks < Volatile.Read(ref _endTicks);

    public void OnMemberAdded() => Volatile.Write(ref _endTicks, (clock.Monotonic() + Duration).Ticks);

    /// <summary>Returns whether a member that this node has known since a monotonic time is still new.</summary>
    public bool Covers(TimeSpan knownSince) => isReplica && clock.Monotonic() - knownSince < Duration;
}
