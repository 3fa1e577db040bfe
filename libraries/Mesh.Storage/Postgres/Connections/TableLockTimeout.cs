namespace Mesh.Storage.Postgres;

/// <summary>Decides how long a statement may wait for a table lock, based on how long commits take. Thread-safe.</summary>
/// <remarks>
/// New commits queue behind the waiting statement, so the timeout must be short. But the commits in progress must end within the timeout,
/// or the statement never gets its lock under load. The timeout does not grow after a failure, because a backup would then make every
/// attempt delay commits for the longest time.
/// </remarks>
internal sealed class TableLockTimeout
{
    private const int MinMilliseconds = 100;

    /// <summary>Below the two seconds for which a commit waits for a lock.</summary>
    private const int MaxMilliseconds = 1_600;

    /// <summary>A commit can wait for another commit of the same key.</summary>
    private const int CommitsToAwait = 3;

    private const int RecentCommits = 5;

    private readonly Lock _lock = new();
    private readonly Queue<TimeSpan> _recent = new();

    /// <summary>The value for <c>lock_timeout</c>. There are only five values, because each makes another prepared statement.</summary>
    public string Setting
    {
        get
        {
            var needed = GetCommitDuration() * CommitsToAwait;
            var milliseconds = MinMilliseconds;
            while (milliseconds < needed.TotalMilliseconds && milliseconds < MaxMilliseconds)
            {
                milliseconds *= 2;
            }

            return $"{milliseconds}ms";
        }
    }

    /// <summary>Records the duration of a health check, which commits as a request does.</summary>
    public void RecordCommit(TimeSpan duration)
    {
        lock (_lock)
        {
            _recent.Enqueue(duration);
            if (_recent.Count > RecentCommits)
            {
                _recent.Dequeue();
            }
        }
    }

    /// <summary>The minimum ignores the checks that have themselves waited behind a table lock.</summary>
    private TimeSpan GetCommitDuration()
    {
        lock (_lock)
        {
            return _recent.Count == 0 ? TimeSpan.Zero : _recent.Min();
        }
    }
}
