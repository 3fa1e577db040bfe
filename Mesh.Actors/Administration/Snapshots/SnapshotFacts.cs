using System.Collections.Immutable;
using System.Globalization;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>State of the node that builds a snapshot.</summary>
/// <param name="Now">The current time on the monotonic clock.</param>
/// <param name="Wall">The current time on the wall clock.</param>
/// <param name="Node">The node's name.</param>
/// <param name="Start">Its incarnation.</param>
/// <param name="ClusterId">Identifies its cluster; null for none.</param>
/// <param name="Readiness">Whether it accepts requests.</param>
/// <param name="View">The members.</param>
/// <param name="Peers">Its opinions of them.</param>
/// <param name="SuspectSince">The peers that it suspects, and since when on the monotonic clock.</param>
/// <param name="Self">Its own condition.</param>
/// <param name="Services">The services, without their request rates.</param>
/// <param name="Alarms">Current problems.</param>
internal sealed record SnapshotFacts(
    TimeSpan Now,
    DateTimeOffset Wall,
    string Node,
    string Start,
    string? ClusterId,
    Readiness Readiness,
    MeshView View,
    ImmutableArray<PeerState> Peers,
    ImmutableDictionary<string, TimeSpan> SuspectSince,
    SelfReport Self,
    ImmutableArray<ServiceSnapshot> Services,
    ImmutableArray<Alarm> Alarms)
{
    /// <summary>The topics that it knows.</summary>
    public ImmutableArray<TopicSnapshot> Topics { get; init; } = [];

    /// <summary>See <see cref="MeshState.ListObstacles"/>.</summary>
    public ImmutableArray<string> Obstacles { get; init; } = [];

    /// <summary>The members that were recently removed.</summary>
    public DepartedMembers Departed { get; init; } = DepartedMembers.None;

    public static SnapshotFacts Of(ManagedNode node)
    {
        var (state, clock) = (node.State, node.Context.Clock);
        var (view, now) = (state.View, clock.Monotonic());
        return new(
            now,
            clock.GetUtcNow(),
            state.NodeName,
            state.Identity.Incarnation.ToString("x8", CultureInfo.InvariantCulture),
            state.ClusterId?.ToString(),
            state.Readiness,
            view,
            CurrentPeers.Of(node.Links, view),
            node.History.Suspects,
            new(state.Doubt, node.History.Starved, state.IsDraining, node.Plane.Leases.Own.StateAt(now)),
            [.. view.Services.Values.OrderBy(service => service.Name, StringComparer.Ordinal).Select(service => ServiceOf(state, service))],
            state.Alarms)
        {
            Obstacles = state.ListObstacles(),
            Departed = node.History.Departed,
        };
    }

    private static ServiceSnapshot ServiceOf(MeshState state, ServiceView service)
    {
        var summary = ServiceSummary.Of(state, service);
        return new(
            service.Name,
            summary.Kind,
            summary.Affinity,
            summary.Policy,
            summary.KeylessPolicy,
            service.Ring,
            service.RingVersion,
            [
                .. state.DigestsOf(service.Name).Where(report => report.Digest != service.Ring.Digest)
                    .Select(report => report.Node)
                    .Order(StringComparer.Ordinal),
            ],
            0);
    }
}

/// <summary>A node's report about its own condition.</summary>
/// <param name="Doubt">Factor by which it has raised its own detection thresholds; 1 when healthy.</param>
/// <param name="Starved">How long its work was held up when it last raised them; zero when unknown.</param>
/// <param name="Draining">Whether it takes no new work because it is leaving.</param>
/// <param name="Lease">Its lease; null when unknown.</param>
internal sealed record SelfReport(int Doubt, TimeSpan Starved, bool Draining, LeaseState? Lease);
