using System.Collections.Concurrent;

namespace Mesh.Background;

/// <summary>The outcome of one durable send to one receiver.</summary>
internal enum SendOutcome
{
    Stored,
    Duplicate,
    Failed,
}

/// <summary>Counts a node's durable sends for each receiving service. Thread-safe.</summary>
internal sealed class SendCounts
{
    private static readonly SendOutcome[] Outcomes = Enum.GetValues<SendOutcome>();

    private readonly ConcurrentDictionary<string, long[]> _services = new(); // by outcome

    public IEnumerable<(string Service, SendOutcome Outcome, long Count)> All =>
        _services.SelectMany(service => Outcomes.Select(outcome => (service.Key, outcome, Volatile.Read(ref service.Value[(int)outcome]))));

    public void Add(string service, SendOutcome outcome) =>
        Interlocked.Increment(ref _services.GetOrAdd(service, _ => new long[Outcomes.Length])[(int)outcome]);
}
