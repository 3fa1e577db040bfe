using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Routing;

/// <summary>The loads of all services that this node routes to. Thread-safe for readers; only one thread may change it.</summary>
internal sealed class LoadTable(EjectionOptions ejection, ulong seed)
{
    private ImmutableDictionary<string, ServiceLoads> _services = ImmutableDictionary<string, ServiceLoads>.Empty;

    /// <summary>The nodes that are currently ejected.</summary>
    public ImmutableArray<EjectedNode> Ejected =>
    [
        .. Volatile.Read(ref _services).Values.SelectMany(
            service => service.Ejected.Select(node => new EjectedNode(service.Name, node))),
    ];

    /// <summary>The loads of a service; null when none need to be measured.</summary>
    public ServiceLoads? Of(string service, LoadNeeds needs, TimeSpan now)
    {
        var known = _services.GetValueOrDefault(service);
        if (known is not null && known.Needs == needs)
        {
            return known;
        }

        var loads = needs.Any ? new ServiceLoads(service, needs, ejection, seed, now) : null;
        Volatile.Write(ref _services, loads is null ? _services.Remove(service) : _services.SetItem(service, loads));
        return loads;
    }

    /// <summary>Updates the loads as time passes; called several times a second.</summary>
    public void Refresh(TimeSpan now)
    {
        foreach (var service in _services.Values)
        {
            service.Refresh(now);
        }
    }
}

/// <summary>A node that routing avoids for one service, because the node keeps failing that service's requests.</summary>
/// <param name="Service">The service's name.</param>
/// <param name="Node">The node's name.</param>
public sealed record EjectedNode(string Service, string Node);
