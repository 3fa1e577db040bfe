using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Records the services whose due work this node searches in place of the node that should do so. Thread-safe.</summary>
/// <param name="node">The node's clock and log.</param>
internal sealed class SweepTakeovers(NodeContext node)
{
    private readonly ConcurrentDictionary<string, TimeSpan> _startTimes = new();

    public bool IsActive(string service) =>
        _startTimes.TryGetValue(service, out var start) && node.RequestClock.Monotonic() - start < SweepRules.TakeoverDuration;

    /// <summary>Makes this node sweep a service for <see cref="SweepRules.TakeoverDuration"/>.</summary>
    public void Begin(string service)
    {
        _startTimes[service] = node.RequestClock.Monotonic();
        node.ThrottledLog.Of($"{service} sweep").SweepsInstead(service);
    }
}
