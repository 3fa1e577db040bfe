using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Hosting;

/// <summary>Connects standing aside to a node's links, keys and router.</summary>
internal static class StandAsideHosting
{
    /// <summary>Returns the watch that runs the checks. With seeds, it only watches the thread pool.</summary>
    /// <param name="node">The node.</param>
    /// <param name="self">The node as a candidate of its own routes.</param>
    /// <param name="options">The node's options.</param>
    public static PoolWatch AddStandingAside(this ManagedNode node, IPeer self, MeshOptions options)
    {
        var parts = new NodeParts(node, self);
        if (!options.Node.IsReplica)
        {
            return new(parts, standAside: null);
        }

        var coordinator = new StandAsideCoordinator(parts, new(new(options.Detection.PingInterval), options.StandAside.IsEnabled));
        node.Drain.OfferKeys = coordinator.OnDraining;
        node.Plane.Statuses.Changed = peer =>
        {
            node.Links.All.GetValueOrDefault(peer)?.ApplyPeerStatus();
            coordinator.OnPeerChanged();
        };
        return new(parts, coordinator);
    }

    private sealed class NodeParts(ManagedNode node, IPeer self) : IStandAsideNode
    {
        public NodeContext Context => node.Context;

        public PublishedStandAside Published => node.Plane.StandAside;

        public MeshView View => node.State.View;

        public IEnumerable<IStandAsideLink> Links => node.Links.Active;

        public StoreCheckFacts GetStoreCheck() => node.GetStoreCheck();

        public PeerStatus[] ListPeers()
        {
            var links = node.Links.All;
            var members = node.Plane.Statuses.List().Where(peer => links.ContainsKey(peer.Node));
            return [.. members.Select(peer => peer with { IsDraining = links[peer.Node].IsDraining })];
        }

        public ImmutableArray<ulong> ListHeldKeys(ReplicaProblem cause, bool isDraining) => HeldKeys.List(node.Services, cause, isDraining);

        public bool CanListAllKeys() => HeldKeys.CanListAll(node.Services);

        public bool IsInDispute(MeshMember member) => node.Plane.Disputes.DurationOf(member.Address.ToString()) is not null;

        public void SendStatus() => node.Plane.Statuses.SendChanges();

        public void WakeRequests() => node.Router.WakeWaiting();

        public void RerouteOwnRequests()
        {
            if (self.InFlight > 0)
            {
                node.Router.RerouteFrom(self);
            }
        }

        public void AskWhetherRemoved()
        {
            foreach (var link in node.Links.Active.Where(link => !node.Plane.Statuses.HasInboundConnection(link.Identity)))
            {
                link.PingNow();
            }
        }
    }
}
