namespace Mesh.Primitives;

/// <summary>
/// Detects pauses of this process, such as a debugger break, from the gaps between the runs of a periodic check. Not thread-safe.
/// </summary>
/// <remarks>
/// A timeout for something that peers must do should not count such a pause, because the node could not receive anything meanwhile.
/// A part of every gap still counts, so a timeout also expires on a node whose checks are always late.
/// </remarks>
/// <param name="longestGap">The longest gap between two runs that counts in full as running time.</param>
internal sealed class PauseDetector(TimeSpan longestGap)
{
    private TimeSpan? _lastRun;

    /// <summary>Records a run, and returns how long the process was paused since the previous run.</summary>
    /// <param name="now">The current monotonic time.</param>
    public TimeSpan Observe(TimeSpan now)
    {
        var gap = now - (_lastRun ?? now);
        _lastRun = now;
        return gap > longestGap ? gap - longestGap : TimeSpan.Zero;
    }
}
