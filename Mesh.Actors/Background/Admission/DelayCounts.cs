using System.Collections.Concurrent;

namespace Mesh.Background;

/// <summary>What has happened to a delayed message.</summary>
internal enum DelayOutcome
{
    Scheduled,
    Replaced,
    Canceled,
    Due,
}

/// <summary>Counts the delayed messages of each receiving service on a node. Thread-safe.</summary>
internal sealed class DelayCounts
{
    private readonly ConcurrentDictionary<(string Service, DelayOutcome Outcome), long> _counts = new();

    public IEnumerable<(string Service, DelayOutcome Outcome, long Count)> All =>
        _counts.Select(entry => (entry.Key.Service, entry.Key.Outcome, entry.Value));

    public void Add(string service, DelayOutcome outcome) => _counts.AddOrUpdate((service, outcome), 1, static (_, count) => count + 1);
}
