namespace Mesh.Fuzz.Targets;

/// <summary>A clock that does not move, so that the same input gives the same bytes.</summary>
internal sealed class StoppedClock : TimeProvider
{
    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;

    /// <inheritdoc/>
    public override long GetTimestamp() => TimestampFrequency;
}
