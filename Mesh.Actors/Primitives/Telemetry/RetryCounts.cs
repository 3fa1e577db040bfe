using System.Collections.Concurrent;

namespace Mesh.Telemetry;

/// <summary>Counts, for each service, the work that this node has postponed or has given to a failure handler. Thread-safe.</summary>
internal sealed class RetryCounts
{
    private readonly ConcurrentDictionary<string, long> _postponed = new();
    private readonly ConcurrentDictionary<string, long> _handled = new();

    public void AddPostponed(string service) => _postponed.AddOrUpdate(service, 1, static (_, count) => count + 1);

    public void AddHandled(string service) => _handled.AddOrUpdate(service, 1, static (_, count) => count + 1);

    public long GetPostponed(string service) => _postponed.GetValueOrDefault(service);

    public long GetHandled(string service) => _handled.GetValueOrDefault(service);
}
