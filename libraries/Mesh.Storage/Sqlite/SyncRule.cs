namespace Mesh.Storage.Sqlite;

/// <summary>
/// Decides which commits wait for a flush to disk, which covers all earlier ones. Any other survives a crash of its process, but not of the
/// machine.
/// </summary>
/// <param name="isStrict">Whether all do; otherwise one a second.</param>
internal sealed class SyncRule(bool isStrict)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private TimeSpan? _last;

    /// <summary>Whether some commits don't wait.</summary>
    public bool LeavesSome => !isStrict;

    /// <summary>Whether a commit does. Called for one after the other.</summary>
    /// <param name="now">Monotonic time.</param>
    public bool Waits(TimeSpan now)
    {
        if (isStrict || _last is not { } last || now - last >= Interval)
        {
            _last = now;
            return true;
        }

        return false;
    }
}
