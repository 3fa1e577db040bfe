using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using Mesh.Membership;
using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Opens the <see cref="TellGate"/> when the mediator knows the subscribers of the members that this node found when it joined.</summary>
/// <remarks>
/// A mediator learns the registrations of a node together, and each node registers its routing actor. A routing actor that answers through the
/// mediator therefore shows that the mediator has that node's subscribers.
/// </remarks>
internal sealed class SubscriberWaitActor : ReceiveActor, IWithTimers
{
    private const int MaxGossipRounds = 10;

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(100);

    private readonly TellGate _gate;
    private readonly DistributedPubSubSettings _settings = DistributedPubSubSettings.Create(Context.System);
    private List<MeshMember>? _unknown; // null until this node has joined

    public SubscriberWaitActor(TellGate gate, ILogger log)
    {
        _gate = gate;
        var probe = new SendToAll((Context.Parent.Path / "router").ToStringWithoutAddress(), new Identify(1));
        Receive<MeshView>(OnView);
        Receive<Tick>(tick => tick == Tick.Probe, _ => DistributedPubSub.Get(Context.System).Mediator.Tell(probe));
        Receive<ActorIdentity>(router => Forget(member => member.Address == router.Subject?.Path.Address));
        Receive<Tick>(_ =>
        {
            log.SubscribersUnknown(string.Join(", ", _unknown!.Select(member => member.Name)));
            Forget(_ => true);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void OnView(MeshView view)
    {
        if (_gate.IsOpen || view.Self is not { Status: not MemberStatus.Joining } self)
        {
            return;
        }

        if (_unknown is null)
        {
            _unknown = [.. view.Members.Where(member => member.Node != self.Node && HasMediator(member) && HasMediator(self))];
            Timers.StartPeriodicTimer(Tick.Probe, Tick.Probe, ProbeInterval);
            Timers.StartSingleTimer(Tick.GiveUp, Tick.GiveUp, MaxGossipRounds * _settings.GossipInterval);
        }

        var active = view.Members
            .Where(member => member is { Reachable: true, Status: MemberStatus.Up or MemberStatus.WeaklyUp })
            .Select(member => member.Node)
            .ToHashSet();
        Forget(member => !active.Contains(member.Node));
    }

    private bool HasMediator(MeshMember member) => string.IsNullOrEmpty(_settings.Role) || member.Roles.Contains(_settings.Role);

    private void Forget(Predicate<MeshMember> isSettled)
    {
        _unknown?.RemoveAll(isSettled);
        if (_unknown is [])
        {
            Timers.CancelAll();
            _ = Task.Run(_gate.Open); // on this thread, a selection or a route would take this actor for the sender
        }
    }

    private sealed class Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Tick Probe { get; } = new();

        public static Tick GiveUp { get; } = new();
    }
}
