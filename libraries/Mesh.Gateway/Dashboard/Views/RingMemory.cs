using Mesh.Administration;
using Mesh.Membership;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>Remembers the rings that a page has shown, so that it can show what moved. Not thread-safe: each page has its own.</summary>
internal sealed class RingMemory
{
    private static readonly TimeSpan ShownFor = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (Ring Now, Ring? Before, DateTimeOffset At)> _rings = new(StringComparer.Ordinal);

    /// <summary>Stores the rings of a snapshot.</summary>
    internal void Update(ClusterSnapshot snapshot)
    {
        foreach (var service in snapshot.Services)
        {
            var known = _rings.TryGetValue(service.Name, out var ring);
            if (!known || ring.Now.Digest != service.Ring.Digest)
            {
                _rings[service.Name] = (service.Ring, known ? ring.Now : null, snapshot.At);
            }
        }
    }

    /// <summary>Returns the ring before a recent change; null without one.</summary>
    internal Ring? BeforeOf(string service, DateTimeOffset now) =>
        _rings.TryGetValue(service, out var ring) && now - ring.At < ShownFor ? ring.Before : null;
}
