using Akka.Actor;
using Akka.Cluster;
using Mesh.FailureDetection;
using Mesh.Hosting;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Tests.Simulation.Takeover;
using Mesh.Transport;

namespace Mesh.Tests.Simulation;

/// <summary>
/// One start of one node: the runtime of a real process, on a virtual clock and a simulated network. It does the work of the
/// node's actors itself.
/// </summary>
/// <remarks>When it ends, <see cref="Network.Gone"/> informs its peers.</remarks>
internal sealed class SimProcess : WorldProcess
{
    private static readonly TimeSpan DeactivateInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(100);

    private readonly Dialler _dialler;
    private readonly SeededRandom _random;
    private readonly Dictionary<Link, LinkKeeper> _keepers = [];
    private readonly LinkSet _links;
    private readonly LocalHealth _health;
    private MembershipState _membership;
    private TimeSpan _lookedAt;

    public SimProcess(World world, Network network, Machine machine, Deployment deployment, int incarnation, Action<SimProcess, string> end)
        : base(world)
    {
        _random = world.Random.Fork();
        Machine = machine;
        Address = new UniqueAddress(new Address("akka.tcp", "mesh", machine.Name, 4053), incarnation);
        Identity = new NodeIdentity(machine.Name, incarnation);
        Clock = new VirtualClock(world, this, _random.Seconds(1, 1_000_000), (_random.NextDouble() - 0.5) * 200e-6);
        Handlers = new SimHandlers(world, this);
        var options = deployment.CreateOptions(machine);
        Runtime = new MeshRuntime(options, Handlers, Clock, world.Trace, deployment.Safeguards);
        foreach (var host in Runtime.Services.All.OfType<HandlerHost>())
        {
            host.Handler = new SimHandler(Handlers);
        }

        Runtime.Identify(incarnation);
        Runtime.Enter(new ClusterId(1));
        Runtime.Plane.OnRemoved = why => end(this, why);
        _health = new LocalHealth(options.Detection);
        _links = new LinkSet(Runtime.Plane, NewLink, Keep, Drop);
        Duties = new SimDuties(this, _random.Fork(), why => end(this, why));
        Accounts = deployment.Store is { } store ? new SimAccounts(this, store, _random.Fork()) : null;
        _dialler = new Dialler(
            Runtime.Plane,
            (member, cancellation) => network.ConnectAsync(this, deployment.MachineNamed(member.Name), cancellation));
        _membership = MembershipState.Of(Address, options.Ring.PointsPerWeight);
        _lookedAt = Clock.Monotonic();
        Schedule(options.Detection.Tick * _random.NextDouble(), Look);
        Schedule(DeactivateInterval, DeactivateIdleLinks);
        Schedule(RefreshInterval, RefreshRoutes);
        if (options.Node.IsReplica)
        {
            ScheduleOnOwnThread(PoolHealth.CheckInterval * _random.NextDouble(), WatchPool);
        }
    }

    public Machine Machine { get; }

    public UniqueAddress Address { get; }

    public NodeIdentity Identity { get; }

    public override string Name => Identity.ToString();

    public VirtualClock Clock { get; }

    public MeshRuntime Runtime { get; }

    public SimHandlers Handlers { get; }

    /// <summary>The lease, and the ownership of the strict service's keys.</summary>
    public SimDuties Duties { get; }

    /// <summary>The keys of the service whose state is stored; null if there is none.</summary>
    public SimAccounts? Accounts { get; }

    /// <summary>Accepts a connection from a peer.</summary>
    public void Accept(SimSocket socket) => _ = new InboundLink(socket, Runtime.Plane).RunAsync();

    /// <summary>Applies a membership change, as <see cref="MembershipActor"/> and <see cref="RouterActor"/> do.</summary>
    public void OnMembership(Func<MembershipState, MembershipState> change)
    {
        _membership = change(_membership).Refreshed();
        var view = _membership.View;
        Runtime.State.View = view;
        _links.Update(view);
        Runtime.Links.All = _links.All;
        foreach (var link in Runtime.Links.All.Values)
        {
            link.ApplyPeerStatus();
        }

        Runtime.Links.Active = _links.Active;
        Runtime.Router.Routes = Runtime.Routes.Build(view, member => _links.To(member.Identity));
        Duties.OnView(view);
        Accounts?.OnView(view);
    }

    private Link NewLink(MeshMember member)
    {
        var link = Runtime.LinkFactory.Create(member);
        link.ActivationRequested = wanted => Schedule(TimeSpan.Zero, () => ActivateLink(wanted));
        return link;
    }

    private void ActivateLink(Link link)
    {
        _links.Activate(link);
        Runtime.Links.Active = _links.Active;
    }

    private void Keep(Link link) => _keepers[link] = new LinkKeeper(this, link, _dialler, _random.Fork());

    private void Drop(Link link)
    {
        _keepers.Remove(link, out var keeper);
        keeper?.Dispose();
    }

    private void DeactivateIdleLinks()
    {
        Schedule(DeactivateInterval, DeactivateIdleLinks);
        if (_links.DeactivateIdle())
        {
            Runtime.Links.Active = _links.Active;
        }
    }

    private void WatchPool()
    {
        ScheduleOnOwnThread(PoolHealth.CheckInterval, WatchPool);
        Runtime.PoolWatch.Check(isExiting: false);
    }

    private void RefreshRoutes()
    {
        Schedule(RefreshInterval, RefreshRoutes);
        Runtime.Router.Routes = Runtime.Routes.Refresh(Runtime.Router.Routes);
    }

    /// <summary>Does what <see cref="DetectorActor"/> does in each tick.</summary>
    private void Look()
    {
        var tick = Runtime.Options.Detection.Tick;
        Schedule(tick, Look);
        var now = Clock.Monotonic();
        var late = now - _lookedAt - (2 * tick);
        _lookedAt = now;
        _health.Update(now, late > TimeSpan.Zero ? late : TimeSpan.Zero);
        foreach (var link in Runtime.Links.Active)
        {
            if (link.Check(now, _health.Factor).IsSuspect && link.InFlight > 0)
            {
                Runtime.Router.RerouteFrom(link);
            }
        }
    }
}
