namespace Mesh.Administration;

/// <summary>Adds up the counts of one service, workflow or limit. Not thread-safe.</summary>
internal sealed class WorkCounts(DateTimeOffset now)
{
    /// <summary>Each count of messages or instances stops at this number.</summary>
    public const int Max = 100_000;

    private readonly Dictionary<BackgroundState, BackgroundCount> _counts =
        Enum.GetValues<BackgroundState>().ToDictionary(state => state, _ => new BackgroundCount());

    private TimeSpan _oldestWait;

    /// <summary>Why the counts are incomplete; null if all counts have succeeded.</summary>
    public string? Warning { get; set; }

    /// <summary>Adds the result of a count that stops at <see cref="Max"/>.</summary>
    public void Add(BackgroundState state, long count) =>
        _counts[state] = new() { Value = Math.Max(0, _counts[state].Value + count), IsCapped = _counts[state].IsCapped || count >= Max };

    /// <summary>Adds what the nodes run, after the counts of the store. The store has counted each message without a lease as queued.</summary>
    public void AddRunning(List<RunningCount> runs)
    {
        var expiredLeases = Math.Max(0, runs.Where(run => run.IsLeased).Sum(run => run.Count) - _counts[BackgroundState.Running].Value);
        var mail = expiredLeases + runs.Where(run => !run.IsLeased && !run.IsStep).Sum(run => run.Count);
        Add(BackgroundState.Running, mail + runs.Where(run => run.IsStep).Sum(run => run.Count));
        Add(BackgroundState.Queued, -mail);
    }

    public void MarkCapped(BackgroundState state) => _counts[state] = _counts[state] with { IsCapped = true };

    /// <summary>Records since when an item is queued; null if that is unknown.</summary>
    public void AddWait(DateTimeOffset? since)
    {
        if (now - since is { } wait && wait > _oldestWait)
        {
            _oldestWait = wait;
        }
    }

    public BackgroundSummary ToSummary(string name, BackgroundSummaryKind kind) => new()
    {
        Name = name,
        Kind = kind,
        Counts = _counts,
        OldestWait = _counts[BackgroundState.Queued].Value > 0 ? _oldestWait : TimeSpan.Zero,
    };
}
