using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>Builds the routes to services from the cluster's members. Not thread-safe.</summary>
/// <param name="node">The node's clock, seed and safeguards.</param>
/// <param name="definitionOf">Returns the definition of a service by name.</param>
/// <param name="ejection">When a node that keeps failing is ejected.</param>
/// <param name="loads">The load of each node for each service, as measured by this node.</param>
/// <param name="self">This node.</param>
internal sealed class RouteTableBuilder(
    NodeContext node, Func<string, ServiceDefinition> definitionOf, EjectionOptions ejection, LoadTable loads, IPeer self)
{
    private readonly SlowStart _slowStart = new();

    private TimeSpan Now => node.RequestClock.Monotonic();

    /// <summary>Builds the routes of a view.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="linkTo">Returns the link to a member; null for a member without a data plane.</param>
    public RouteTable Build(MeshView view, Func<MeshMember, IPeer?> linkTo)
    {
        _slowStart.Update(
            view.Members.Where(member => member.Status == MemberStatus.Up).Select(member => member.Identity), view.Self?.Identity, Now);
        return new RouteTable(
            view.Services.Values.ToFrozenDictionary(service => service.Name, RoutesOf),
            view.Self is { Status: not MemberStatus.Joining })
        {
            View = view,
        };

        ServiceRoutes RoutesOf(ServiceView service)
        {
            var routes = new ServiceRoutes(service, [.. service.Members.Select(PeerOf)], definitionOf(service.Name));
            return routes with { Conditions = ConditionsOf(routes) };
        }

        IPeer PeerOf(MeshMember member) =>
            member.Node == view.Self?.Node ? self : linkTo(member) ?? new UnreachablePeer(member.Name);
    }

    /// <summary>
    /// Updates the routes as time passes: measurements fade, and new nodes get a larger share of their keys. Called several times
    /// a second.
    /// </summary>
    /// <param name="table">The current table.</param>
    /// <returns>The table to use next: a new one while some node is in its slow start.</returns>
    public RouteTable Refresh(RouteTable table)
    {
        loads.Refresh(Now);
        return table.Services.Values.All(service => service.Conditions.Shares.IsEmpty)
            ? table
            : table with
            {
                Services = table.Services.Values.ToFrozenDictionary(
                    service => service.Service.Name,
                    service => service with { Conditions = service.Conditions with { Shares = SharesOf(service) } }),
            };
    }

    private RouteConditions ConditionsOf(ServiceRoutes routes)
    {
        var nodes = routes.Service.Members.Select(member => member.Identity).ToArray();
        var service = loads.Of(routes.Service.Name, routes.LoadNeeds(ejection), Now);
        return new RouteConditions
        {
            Service = service,
            Loads = service?.Of(nodes) ?? [],
            Shares = SharesOf(routes),
            LoadFactor = routes.LoadFactor,
            TotalWeight = Math.Max(1, routes.Ring.Members.Sum(member => member.Weight)),
            Seed = node.Seed,
            AvoidsSuspects = node.Safeguards.IsOn(Safeguard.AvoidSuspects),
        };
    }

    private ImmutableArray<double> SharesOf(ServiceRoutes routes)
    {
        if (!routes.UsesSlowStart)
        {
            return [];
        }

        var now = Now;
        var shares = routes.Service.Members
            .Select(member => _slowStart.ShareOf(member.Identity, routes.Definition.SlowStart, now))
            .ToImmutableArray();
        return shares.Any(share => share < 1) ? shares : [];
    }
}
