using System.Collections.Frozen;
using Akka.Actor;
using Akka.Event;
using Mesh.Membership;

namespace Mesh.Transport;

/// <summary>
/// Publishes this node's state to its peers and relays other nodes' states, on each change and every second.
/// <c>/user/mesh/states</c>. On a new connection, its <see cref="Link"/> publishes first. <see cref="StatePublisher"/> decides
/// which peers receive what.
/// </summary>
internal sealed class StateGossipActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);

    /// <summary>States received within this time are relayed together; it delays them at each node on a longer path.</summary>
    private static readonly TimeSpan RelayDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>Each member reports each new ring. An overloaded replica relays those reports in fewer messages.</summary>
    private static readonly TimeSpan OverloadedRelayDelay = TimeSpan.FromMilliseconds(250);

    private readonly DataPlane _plane;
    private readonly StatePublisher _publisher;
    private readonly Action _onChange;
    private readonly Action _onRelaysPending;
    private readonly Func<IReadOnlyCollection<Link>> _links;
    private int _changed; // 1 while a change is pending here: several in a row are published once

    public StateGossipActor(DataPlane plane, Func<IReadOnlyCollection<Link>> links)
    {
        _plane = plane;
        _links = links;
        _publisher = new StatePublisher(plane.States);
        var self = Self;
        _onRelaysPending = () => self.Tell(RelaysPending.Instance);
        _onChange = () =>
        {
            if (Interlocked.Exchange(ref _changed, 1) == 0)
            {
                self.Tell(PublishNow.Instance);
            }
        };

        Receive<PublishNow>(_ => OnChange());
        Receive<RelaysPending>(_ => Timers.StartSingleTimer("relay", Relay.Instance, plane.IsOverloadedReplica ? OverloadedRelayDelay : RelayDelay));
        Receive<Relay>(_ => _publisher.Relay(_links()));
        Receive<PublishAgain>(_ => StatePublisher.PublishAgain(_links()));
        Receive<MeshView>(OnView);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _plane.States.Changed += _onChange;
        _plane.States.RelaysPending += _onRelaysPending;
        Timers.StartPeriodicTimer("publish", PublishAgain.Instance, PublishInterval);
        Self.Tell(PublishNow.Instance); // changes during a restart
        Self.Tell(Relay.Instance);
    }

    protected override void PostStop()
    {
        _plane.States.Changed -= _onChange;
        _plane.States.RelaysPending -= _onRelaysPending;
    }

    private void OnChange()
    {
        Volatile.Write(ref _changed, 0); // before the published state is read
        StatePublisher.PublishOwn(_links());
    }

    private void OnView(MeshView view)
    {
        var states = _plane.States;
        states.RetainMembers(view.Members.Select(member => member.Identity).ToFrozenSet());
        foreach (var service in view.Services.Values.Where(service => !IsPublishedByHost(service.Name)))
        {
            states.Publish(new RingState(service.Name, RingReport.DigestOf(service), Term: 0, Released: true));
        }

        foreach (var ring in states.OwnRings.Where(ring =>
            !view.Services.ContainsKey(ring.Service) && !IsPublishedByHost(ring.Service)))
        {
            states.StopPublishing(ring.Service);
        }
    }

    /// <summary>
    /// Whether this node hosts the service as strict: its host then publishes a term, and when it has released keys. Determined
    /// by what the node offers, not by its roles in the view: a joining node isn't a member in its first views.
    /// </summary>
    private bool IsPublishedByHost(string service) => _plane.Services.IsStrict(service) || _plane.Services.IsHandoverName(service);

    private sealed class RelaysPending : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static RelaysPending Instance { get; } = new();
    }

    private sealed class Relay : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Relay Instance { get; } = new();
    }

    private sealed class PublishAgain : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static PublishAgain Instance { get; } = new();
    }

    private sealed class PublishNow : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static PublishNow Instance { get; } = new();
    }
}
