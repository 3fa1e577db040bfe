using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Carries out <see cref="StandAsidePolicy"/>, and keeps the report for the node's peers current. Not thread-safe.</summary>
/// <param name="node">The node.</param>
/// <param name="isEnabled">Whether this node may stand aside. It stands in for other replicas in either case.</param>
internal sealed class StandAsideCoordinator(ManagedNode node, bool isEnabled)
{
    private readonly StandAsidePolicy _policy = new(node.Plane.Options.Detection.PingInterval);
    private readonly StandAsideState _state = node.Plane.StandAside;
    private bool _wasAnyAside;
    private bool _hadStandIns; // at the previous check
    private TimeSpan? _lastAsideAt;

    public void Update(PoolHealth pool, bool isExiting)
    {
        _state.IsPoolHealthy = pool.IsHealthy;
        if (isEnabled && !(isExiting && _state.StandsAside))
        {
            var (services, now) = (pool.IsStarved ? FindServicesToGiveUp(pool) : null, node.Context.Clock.Monotonic());
            _lastAsideAt = _state.StandsAside ? now : _lastAsideAt;
            _state.HasJustReturned = services is null && now - _lastAsideAt < _policy.ReportDelay;

            // The stand-ins also disappear when the cluster removes this node. The node learns that by the next check.
            if (services is not null || !_hadStandIns)
            {
                _state.SetServices(services);
            }

            _hadStandIns = services is not null;
        }

        // The keys are listed after the services are set, so that no mailbox turn can begin here without being reported.
        var isAnyAside = _state.StandsAside || node.Links.Active.Any(link => link.StandsAside);
        if (isAnyAside || _wasAnyAside || !_state.Report.IsEmpty)
        {
            _state.Report = new(_state.StandsAside, ListRunningMail());
        }

        _wasAnyAside = isAnyAside;
    }

    /// <summary>Returns the services that a healthy replica offers; null if this replica must not stand aside.</summary>
    private HashSet<string>? FindServicesToGiveUp(PoolHealth pool)
    {
        var links = node.Links.All;
        PeerHealth[] peers = [.. node.Plane.InboundPeers.GetHealth().Where(peer => links.ContainsKey(peer.Node))];
        var services = _policy.FindStandIns(pool, _state.StandsAside, peers)
            .Select(peer => links[peer])
            .Where(link => !link.IsDraining)
            .SelectMany(link => link.Member.Services)
            .ToHashSet();
        return services.Count == 0 ? null : services;
    }

    private ImmutableArray<ulong> ListRunningMail()
    {
        var hashes =
            from host in node.Services.Keyed
            from key in host.HangWatch.ListBusy()
            where !key.IsDetached && key.GetRunning()?.Kind == RequestKind.MailboxTurn && host.Strict?.ServesAsOwnerAt(key.Position) == false
            select StandAsideReport.GetHash(host.Definition.Name, key.Position);
        return [.. hashes.Take(StandAsideReport.MaxKeys).Order()];
    }
}
