using System.Collections.Concurrent;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Counts the reads that a node has tried to answer from a row. Thread-safe.</summary>
internal sealed class RowReadCounts
{
    private static readonly RowReadOutcome[] Outcomes = Enum.GetValues<RowReadOutcome>();

    private readonly ConcurrentDictionary<string, long[]> _services = new(); // by outcome

    public IEnumerable<(string Service, RowReadOutcome Outcome, long Count)> All =>
        _services.SelectMany(service => Outcomes.Select(outcome => (service.Key, outcome, Volatile.Read(ref service.Value[(int)outcome]))));

    public void Add(string service, RowReadOutcome outcome) =>
        Interlocked.Increment(ref _services.GetOrAdd(service, static _ => new long[Outcomes.Length])[(int)outcome]);
}
