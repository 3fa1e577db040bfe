using Akka.Actor;
using Akka.Event;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>
/// The routing actor: receives the requests of actor code, and keeps one link to each other member. <see cref="LinkSet"/> decides
/// which links are active.
/// </summary>
internal sealed class RouterActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan IdleRefreshInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DeactivationInterval = TimeSpan.FromSeconds(1);

    private static readonly RequestResult OrderNeedsKey = new()
    {
        Outcome = Outcome.Rejected,
        Reason = Reason.KeyRequired,
        Detail = "the request has KeepOrder, but no key. Order is kept for each key, so send the request with a key.",
    };

    private readonly RequestRouter _router;
    private readonly OrderedCalls _ordered;
    private readonly RouteTableBuilder _routes;
    private readonly LinkFactory _factory;
    private readonly PeerLinks _published;
    private readonly Func<MeshView> _view;
    private readonly LinkSet _links;
    private readonly Dictionary<Link, IActorRef> _keepers = [];
    private readonly Action _onBusy;
    private long _keeperCount;
    private bool _hasBeenBusy; // since the last refresh
    private volatile bool _refreshesRarely;

    /// <param name="router">Sends the requests.</param>
    /// <param name="ordered">Queues the requests that must keep their order.</param>
    /// <param name="routes">Builds the routes.</param>
    /// <param name="plane">What all links share.</param>
    /// <param name="factory">Creates the links.</param>
    /// <param name="published">Where the links are published.</param>
    /// <param name="view">Returns the cluster as this node currently sees it.</param>
    public RouterActor(
        RequestRouter router,
        OrderedCalls ordered,
        RouteTableBuilder routes,
        DataPlane plane,
        LinkFactory factory,
        PeerLinks published,
        Func<MeshView> view)
    {
        (_router, _ordered, _routes, _factory, _published, _view) = (router, ordered, routes, factory, published, view);
        _links = new LinkSet(plane, NewLink, Keep, Drop);
        var self = Self;
        _onBusy = () => OnBusy(self);

        Receive<MeshRequest>(OnRequest);
        Receive<MeshView>(OnView);
        Receive<Activate>(activate => OnActivate(activate.Link));
        Receive<DeactivateIdle>(_ => OnDeactivateIdle());
        Receive<Refresh>(_ => OnRefresh());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        OnView(_view()); // after a restart the view exists already
        _router.Busy.Began += _onBusy;
        OnRefresh();
        Timers.StartPeriodicTimer("deactivate-idle", DeactivateIdle.Instance, DeactivationInterval);
    }

    protected override void PostStop()
    {
        _router.Busy.Began -= _onBusy;
        _links.Clear();
    }

    private void OnRequest(MeshRequest request)
    {
        if (request.Service is null)
        {
            Sender.Tell(new Status.Failure(new ArgumentException("The request has no service name. Set MeshRequest.Service.")));
            return;
        }

        if (request.Excess is { } excess)
        {
            Sender.Tell(ControlPlaneLimit.Refuse(excess.PayloadBytes, excess.Limit));
            return;
        }

        if (request is { KeepOrder: true, Key: null })
        {
            Sender.Tell(_router.Refuse(request.Service, OrderNeedsKey));
            return;
        }

        if (request.KeepOrder && _router.IsValid(request)) // an invalid request is rejected below, and need not wait for that
        {
            var queues = _ordered.GetQueues(request.Service);
            queues.Add(request.Key!, new OrderedRequest(_router, request, Sender, Self, _ordered), queues.GetRequestLimit(request.Payload.Length));
            return;
        }

        var result = _router.SendForActorAsync(request, request.Options);
        if (result.IsCompleted)
        {
            Sender.Tell(result.Result);
        }
        else
        {
            _ = AnswerAsync(result, Sender, Self);
        }
    }

    // One allocation, unlike PipeTo; a request never ends with an exception.
    private static async Task AnswerAsync(ValueTask<RequestResult> result, IActorRef caller, IActorRef self) =>
        caller.Tell(await result.ConfigureAwait(false), self);

    private void OnView(MeshView view)
    {
        _links.Update(view);
        _published.All = _links.All;
        foreach (var link in _published.All.Values)
        {
            link.ApplyPeerState(); // what the peer published before its link existed
            link.ApplyPeerStatus();
        }

        _published.Active = _links.Active;
        _router.Routes = _routes.Build(view, member => _links.To(member.Identity));
    }

    /// <summary>Runs on the thread of a request. Under light traffic, every request finds the node idle.</summary>
    private void OnBusy(IActorRef self)
    {
        Interlocked.Exchange(ref _hasBeenBusy, true);
        if (_refreshesRarely)
        {
            self.Tell(Refresh.Instance, ActorRefs.NoSender);
        }
    }

    private void OnRefresh()
    {
        _refreshesRarely = true; // set first, so that a request which arrives during the next line asks for a refresh
        _refreshesRarely = !Interlocked.Exchange(ref _hasBeenBusy, false) && !_router.Busy.IsBusy;
        Timers.StartSingleTimer("refresh", Refresh.Instance, _refreshesRarely ? IdleRefreshInterval : RefreshInterval);
        var before = _router.Routes;
        var refreshed = _routes.Refresh(before);
        if (!ReferenceEquals(refreshed, before)) // new routes wake the requests that wait
        {
            _router.Routes = refreshed;
        }
    }

    private void OnActivate(Link link)
    {
        _links.Activate(link);
        _published.Active = _links.Active;
    }

    private void OnDeactivateIdle()
    {
        if (_links.DeactivateIdle())
        {
            _published.Active = _links.Active;
        }
    }

    private Link NewLink(MeshMember peer)
    {
        var link = _factory.Create(peer);
        var self = Self;
        link.ActivationRequested = wanted => self.Tell(new Activate(wanted));
        return link;
    }

    private void Keep(Link link) =>
        _keepers[link] = Context.ActorOf(_factory.KeeperOf(link), NameOf(link, _keeperCount++));

    private void Drop(Link link)
    {
        if (_keepers.Remove(link, out var keeper))
        {
            Context.Stop(keeper);
        }
    }

    /// <summary>Has a number, because a link may be activated again before its last keeper has stopped.</summary>
    private static string NameOf(Link link, long number) =>
        Uri.EscapeDataString($"link-{link.Identity.Name}-{link.Identity.Incarnation:x8}-{number}");

    private sealed class Activate(Link link) : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public Link Link { get; } = link;
    }

    private sealed class DeactivateIdle : INoSerializationVerificationNeeded
    {
        public static DeactivateIdle Instance { get; } = new();
    }

    private sealed class Refresh : INoSerializationVerificationNeeded
    {
        public static Refresh Instance { get; } = new();
    }
}
