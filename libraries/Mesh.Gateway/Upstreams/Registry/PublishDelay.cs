namespace Mesh.Upstreams;

/// <summary>
/// How long changes are collected before the route tables are rebuilt, so that a thousand registrations cause a few rebuilds, and
/// rebuilding leaves most of a processor to requests however many instances there are. Not thread-safe.
/// </summary>
internal sealed class PublishDelay
{
    private static readonly TimeSpan MinDelay = TimeSpan.FromMilliseconds(50);

    // A heartbeat counts from when this node processes it, and the shortest time-to-live is one second.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>How long to collect changes before the next rebuild.</summary>
    public TimeSpan Current { get; private set; } = MinDelay;

    /// <summary>Records how long a rebuild took: the delay becomes four times that, within bounds.</summary>
    public void RecordRebuild(TimeSpan time) =>
        Current = TimeSpan.FromTicks(Math.Clamp(4 * time.Ticks, MinDelay.Ticks, MaxDelay.Ticks));
}
