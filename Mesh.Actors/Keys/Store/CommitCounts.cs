using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Counts a node's commits. Thread-safe.</summary>
internal sealed class CommitCounts
{
    private static readonly int Outcomes = Enum.GetValues<CommitOutcome>().Length;

    private readonly ConcurrentDictionary<string, long[]> _services = new(); // by outcome
    private readonly ConcurrentDictionary<string, long> _sharingCalls = new();

    /// <summary>Measures how long commits take; null to record nothing.</summary>
    public Histogram<double>? Durations { get; set; }

    /// <summary>Measures the size of commits; null to record nothing.</summary>
    public Histogram<long>? Sizes { get; set; }

    /// <summary>The number of commits, by service and outcome.</summary>
    public IEnumerable<(string Service, CommitOutcome Outcome, long Count)> All => _services.SelectMany(service =>
        Enum.GetValues<CommitOutcome>().Select(outcome => (service.Key, outcome, Volatile.Read(ref service.Value[(int)outcome]))));

    /// <summary>The number of calls that have shared a successful commit with other calls, by service.</summary>
    public IEnumerable<KeyValuePair<string, long>> SharingCalls => _sharingCalls;

    public void AddShared(string service, int calls) =>
        _sharingCalls.AddOrUpdate(service, static (_, calls) => calls, static (_, before, calls) => before + calls, (long)calls);

    public void Add(string service, CommitOutcome outcome, TimeSpan duration, int bytes)
    {
        Interlocked.Increment(ref _services.GetOrAdd(service, _ => new long[Outcomes])[(int)outcome]);
        Durations?.Record(duration.TotalSeconds);
        Sizes?.Record(bytes);
    }
}
