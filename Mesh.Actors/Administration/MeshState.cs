using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>Assembles the state of this node from what its parts publish. Thread-safe.</summary>
/// <param name="node">The node's name and clock.</param>
/// <param name="definitionOf">Returns the definition of a service by its name.</param>
/// <param name="plane">Its leases, and the state that peers publish.</param>
/// <param name="links">Its links to other members.</param>
/// <param name="services">The services that it hosts.</param>
/// <param name="router">Its routes.</param>
/// <param name="loads">The load that it has measured of other nodes.</param>
internal sealed class MeshState(
    NodeContext node,
    Func<string, ServiceDefinition> definitionOf,
    DataPlane plane,
    PeerLinks links,
    ServiceHosts services,
    RequestRouter router,
    LoadTable loads) : IMeshState
{
    private const int MaxExplainedSuspects = 5;
    private const int MaxNamedServices = 5;

    private StrongBox<ClusterId>? _clusterId;
    private MeshView _view = MeshView.Empty;
    private Alarm[] _alarms = [];
    private StoreFault? _storeFault;
    private string? _waitsFor;
    private volatile bool _hasBeenReady;

    public string NodeName => node.Name;

    /// <summary>This incarnation of the node; undefined before it has joined Akka's cluster.</summary>
    public NodeIdentity Identity { get; set; } = new(string.Empty, 0);

    public ClusterId? ClusterId
    {
        get => Volatile.Read(ref _clusterId)?.Value;
        set => Volatile.Write(ref _clusterId, value is { } id ? new(id) : null);
    }

    public MeshView View
    {
        get => Volatile.Read(ref _view);
        set => Volatile.Write(ref _view, value);
    }

    public ImmutableArray<Alarm> Alarms
    {
        // An actor collects the alarms, and cannot run while the thread pool is starved.
        get => node.IsPoolStarved
            ? [.. Volatile.Read(ref _alarms).UnionBy(node.Alarms.All, alarm => (alarm.Kind, alarm.Subject, alarm.Text))]
            : [.. Volatile.Read(ref _alarms)];
        set => Volatile.Write(ref _alarms, [.. value]);
    }

    /// <summary>What is wrong with the store of typed services; null if it takes writes, or if there is none.</summary>
    public StoreFault? StoreFault
    {
        get => Volatile.Read(ref _storeFault);
        set => Volatile.Write(ref _storeFault, value);
    }

    /// <summary>What this node waits for while it is in no cluster; null if it is in one, or has not looked yet.</summary>
    public string? WaitsFor
    {
        get => ClusterId is null ? Volatile.Read(ref _waitsFor) : null;
        set => Volatile.Write(ref _waitsFor, value);
    }

    public ImmutableArray<PeerState> Peers => [.. links.All.Values.Select(link => link.State)];

    public ImmutableArray<EjectedNode> Ejected => loads.Ejected;

    public int Doubt => plane.States.Own.Doubt;

    public bool IsDraining => services.IsDraining;

    /// <summary>Returns the readiness checks of the node's features. Set while the node is created.</summary>
    public Func<IEnumerable<ReadinessCheck>> FeatureChecks { get; set; } = static () => [];

    /// <summary>Returns whether the node has decided to exit. Set while the node is created.</summary>
    public Func<bool> IsExiting { private get; set; } = static () => false;

    /// <summary>Why the node has exited; null while it starts, runs or drains.</summary>
    public string? ExitDescription => router.Start.ExitDescription;

    public Readiness Readiness
    {
        get
        {
            var readiness = new Readiness([.. CoreReadiness.Checks, .. FeatureChecks()]);
            if (readiness.IsReady)
            {
                _hasBeenReady = true;
            }

            return readiness;
        }
    }

    private Readiness CoreReadiness => ReadinessPolicy.Judge(
        View,
        [.. links.Active.Select(link => link.State)],
        plane.Leases.Own.StateAt(node.Clock.Monotonic()),
        services.IsDraining,
        router.Routes.IsInCluster,
        plane.Leases.Own.Holds(node.Clock.Monotonic())
            ? string.Empty
            : VoterText.List(plane.Leases.Own.SilentAt(node.Clock.Monotonic()), node.Clock.GetUtcNow()),
        _hasBeenReady,
        IsExiting());

    public ImmutableArray<RingDigest> DigestsOf(string service)
    {
        var view = View;
        if (view.Services.GetValueOrDefault(service) is not { } known)
        {
            return [];
        }

        // For strict services nodes publish a digest that also covers their incarnations. If it matches, the rings match too.
        var own = RingReport.DigestOf(known);
        return
        [
            .. RingReport.Of(known, view, plane.States, node.Clock.Monotonic())
                .Select(report => new RingDigest(report.Node, report.Digest == own ? known.Ring.Digest : report.Digest)),
        ];
    }

    public ServiceDefinition DefinitionOf(string service) => definitionOf(service);

    public RouteExplanation? Explain(string service, string? key) =>
        router.Explain(service, key) is { } route ? route with { Obstacle = FindObstacle(route) } : null;

    /// <summary>Returns a sentence for each reason why requests through this node get no answer, with the affected services.</summary>
    /// <remarks>It explains one key of any node and one key of each suspect node, so it agrees with <see cref="Explain"/>.</remarks>
    public ImmutableArray<string> ListObstacles()
    {
        var suspects = Peers.Where(peer => peer.Suspicion.IsSuspect).Select(peer => peer.Node).Take(MaxExplainedSuspects).ToHashSet();
        return
        [
            .. View.Services.Values.OrderBy(service => service.Name, StringComparer.Ordinal)
                .SelectMany(service => SelectPoints(service.Ring), (service, point) => router.Explain(service.Name, "", point.Position))
                .OfType<RouteExplanation>()
                .GroupBy(FindObstacle, route => route.Service)
                .Where(alike => alike.Key is not null)
                .Select(alike => $"{alike.Key} This affects {EventText.Names([.. alike.Distinct()], MaxNamedServices)}."),
        ];

        IEnumerable<RingPoint> SelectPoints(Ring ring) => ring.Points.Where(point => suspects.Contains(ring.Members[point.Member].Name))
            .DistinctBy(point => point.Member)
            .Take(ring.Members.Count(member => suspects.Contains(member.Name)))
            .Concat(ring.Points.Take(1));
    }

    private string? FindObstacle(RouteExplanation route)
    {
        if (StoreFault is { } fault && (!fault.OthersDoBetter || route.Chosen == NodeName)
            && View.Members.Any(member => member.StoresStateOf(route.Service)))
        {
            return $"Requests that need the database fail, because {NodeName} cannot write to it.";
        }

        return route.Affinity == "strict" && !plane.Leases.Own.Holds(node.Clock.Monotonic())
            ? $"Requests are refused, because {NodeName} has no lease: it cannot reach a quorum (a majority of the voters)."
            : route.Obstacle ?? FindFence(route);
    }

    /// <summary>A key in memory moves only when its removed owner can no longer have a lease. The empty key stands for any key.</summary>
    private string? FindFence(RouteExplanation route) =>
        services.Keyed.FirstOrDefault(host => host.Definition.Name == route.Service)?.Strict is { Leases: null, State: var handover }
        && handover.Unfenced.FirstOrDefault(former => route.Key == "" || handover.RivalsAt(route.Position)?.Contains(former) != false)
            is { } removed
            ? $"Requests for the former keys of {removed.Name} wait and can time out, until the lease of that node has ended."
            : null;
}
