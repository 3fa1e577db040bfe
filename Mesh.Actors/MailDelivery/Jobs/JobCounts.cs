using System.Collections.Concurrent;

namespace Mesh.MailDelivery;

/// <summary>Counts the jobs that have ended or failed on a node. Thread-safe.</summary>
internal sealed class JobCounts
{
    private readonly ConcurrentDictionary<(string Service, MeshJobState State), long> _counts = new();

    public IEnumerable<(string Service, MeshJobState State, long Count)> All =>
        _counts.Select(entry => (entry.Key.Service, entry.Key.State, entry.Value));

    public void Add(string service, MeshJobState state) => _counts.AddOrUpdate((service, state), 1, static (_, count) => count + 1);
}
