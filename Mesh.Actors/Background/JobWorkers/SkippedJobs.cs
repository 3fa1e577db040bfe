namespace Mesh.Background;

/// <summary>The numbers of the jobs that a node has declined, and does not take again for a while. Thread-safe.</summary>
internal sealed class SkippedJobs
{
    /// <summary>Each take passes over these rows. Further jobs are postponed, and other nodes still find this many jobs at a time.</summary>
    public const int Capacity = 10_000;

    private readonly Lock _lock = new();
    private readonly Queue<(long Number, TimeSpan AddedAt)> _jobs = new();
    private long _ringVersion;

    /// <summary>Returns false if the list is full.</summary>
    public bool TryAdd(long number, TimeSpan now)
    {
        lock (_lock)
        {
            if (_jobs.Count == Capacity)
            {
                return false;
            }

            _jobs.Enqueue((number, now));
            return true;
        }
    }

    /// <summary>Returns the jobs to skip. A change of the ring empties the list, because the nodes that were left to try may be gone.</summary>
    public long[] List(TimeSpan now, long ringVersion)
    {
        lock (_lock)
        {
            while (_jobs.TryPeek(out var first) && (ringVersion != _ringVersion || now - first.AddedAt >= MailRules.VersionPause))
            {
                _jobs.Dequeue();
            }

            _ringVersion = ringVersion;
            return [.. _jobs.Select(job => job.Number)];
        }
    }
}
