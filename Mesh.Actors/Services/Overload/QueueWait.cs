namespace Mesh.Services;

/// <summary>The wait of one call, first for its turn and then for a thread. Its times are readings of <see cref="QueueWaitLimit.Now"/>.</summary>
/// <param name="Since">When the call entered its first queue on this node. An earlier wait, such as one for a handover, does not count.</param>
/// <param name="Limit">How long the call can wait until it is late.</param>
internal readonly record struct QueueWait(TimeSpan Since, TimeSpan Limit)
{
    public TimeSpan LateAt => Since + Limit;

    public bool IsLate(TimeSpan now) => now >= LateAt;

    public bool IsHalfLate(TimeSpan now) => (now - Since).Ticks >= Limit.Ticks / 2;
}
