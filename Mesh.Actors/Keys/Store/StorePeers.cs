using Mesh.Membership;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Answers which members of the cluster store the state of a service. Thread-safe.</summary>
/// <param name="connection">This node's store.</param>
/// <param name="node">The node's log.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class StorePeers(StoreConnection connection, NodeContext node, Func<MeshView> getView)
{
    /// <summary>Returns why a service cannot receive messages, or null. Messages to a service that no node offers yet can wait.</summary>
    public string? ValidateReceiver(string service)
    {
        // The mailboxes of a stateless service follow its ring, so each member of that ring must have them.
        if (!getView().Services.TryGetValue(service, out var offered)
            || ServiceFacts.Get(offered) is { AnyStoresState: true } or { AllDeliverMail: true })
        {
            return null;
        }

        return $"Cannot send a message to '{service}', because the service does not use a store on all of its nodes. Give them a store "
            + "with UsePostgresCluster. In seed mode, a node with only stateless services also needs mesh.state.always-open = on.";
    }

    /// <summary>
    /// Returns an error if a service is offered only by members with another store; otherwise null. Those members would never see a
    /// message.
    /// </summary>
    public string? ValidateSharedStore(string service) =>
        getView().Services.TryGetValue(service, out var offered) && offered.Members.All(member => member.Store != connection.Id)
            ? $"Cannot send a message to '{service}', because its nodes use another store than this node. Give all nodes the same "
                + "mesh.state.postgres, or the same mesh.state.directory if they run on one machine."
            : null;

    /// <summary>Whether this node is in a cluster in which no member offers a service.</summary>
    public bool IsMissing(string service) => getView() is { Self: not null } view && !view.Services.ContainsKey(service);

    /// <inheritdoc cref="MeshView.IsUnknown"/>
    public bool IsUnknown(string service) => getView().IsUnknown(service);

    /// <summary>
    /// Returns a node that offers the service and cannot use this node's local store; null if there is none. Keys that move to such a node
    /// would lose their state.
    /// </summary>
    public string? FindMemberWithoutStore(string service)
    {
        if (connection.Provider?.IsLocal != true || !getView().Services.TryGetValue(service, out var offered))
        {
            return null;
        }

        var name = offered.Members.FirstOrDefault(member => member.Store != connection.Id)?.Name;
        if (name is not null)
        {
            node.ThrottledLog.Of(service).StoreNotShared(service, name);
        }

        return name;
    }
}
