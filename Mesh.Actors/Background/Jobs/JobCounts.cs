using System.Collections.Immutable;

namespace Mesh.Background;

/// <summary>Counts the jobs that have ended or failed on a node: in total, and for each minute of the last hour. Thread-safe.</summary>
internal sealed class JobCounts(TimeProvider clock)
{
    public const int Minutes = 60;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Service, MeshJobState State), long> _totals = [];

    /// <summary>Each minute replaces the same minute of an earlier hour, which bounds the size.</summary>
    private readonly Dictionary<(long MinuteOfHour, MeshJobState State), JobBucket> _buckets = [];

    /// <summary>The states that are counted.</summary>
    public static ImmutableArray<MeshJobState> States { get; } =
        [MeshJobState.Succeeded, MeshJobState.Canceled, MeshJobState.Discarded, MeshJobState.Replaced, MeshJobState.Failed];

    /// <summary>The totals. A service has all states from its first job on, so that a rate shows its first failure.</summary>
    public IEnumerable<(string Service, MeshJobState State, long Count)> All
    {
        get
        {
            lock (_lock)
            {
                var services = _totals.Keys.Select(key => key.Service).Distinct();
                return [.. services.SelectMany(service => States.Select(state => (service, state, _totals.GetValueOrDefault((service, state)))))];
            }
        }
    }

    /// <summary>Returns the number of a minute, which is the same on all nodes.</summary>
    public static long GetMinute(DateTimeOffset time) => time.UtcTicks / TimeSpan.TicksPerMinute;

    public void Add(string service, MeshJobState state)
    {
        lock (_lock)
        {
            _totals[(service, state)] = _totals.GetValueOrDefault((service, state)) + 1;
            var minute = GetMinute(clock.GetUtcNow());
            var place = (minute % Minutes, state);
            var count = _buckets.TryGetValue(place, out var bucket) && bucket.Minute == minute ? bucket.Count : 0;
            _buckets[place] = new(minute, state, count + 1);
        }
    }

    public JobHistory GetHistory()
    {
        lock (_lock)
        {
            return new([.. _buckets.Values]);
        }
    }
}

/// <summary>A node's counts of the last hour, in no order. Older buckets that nothing has replaced are included. A wire format.</summary>
internal sealed record JobHistory(JobBucket[] Buckets);

/// <summary>The number of jobs that have reached a state in one minute. See <see cref="JobCounts.GetMinute"/>.</summary>
internal sealed record JobBucket(long Minute, MeshJobState State, long Count);
