using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Mesh.Administration;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Hosting;

/// <summary>The supervisor <c>/user/mesh</c>: starts the node's actors in order, and restarts those that fail.</summary>
internal sealed class MeshActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan AlarmInterval = TimeSpan.FromSeconds(30);

    private readonly MeshRuntime _runtime;
    private readonly ImmutableArray<(string Feature, FeatureActor Actor)> _features;
    private readonly List<IActorRef> _viewReceivers = [];
    private readonly List<IActorRef> _alarmReceivers = [];
    private readonly SortedDictionary<string, ImmutableArray<Alarm>> _alarms = [];
    private readonly AlarmReminders _reminders = new();
    private IActorRef _router = ActorRefs.Nobody;

    /// <param name="runtime">The node's parts.</param>
    /// <param name="features">The actors of its features, each with the name of its feature.</param>
    public MeshActor(MeshRuntime runtime, ImmutableArray<(string Feature, FeatureActor Actor)> features)
    {
        (_runtime, _features) = (runtime, features);
        var applications = new ApplicationMonitor(runtime.Node, runtime.Lifecycle.LeaveFor);
        Receive<MeshView>(view =>
        {
            _runtime.ManagedNode.StatusCounts.Update(_runtime.View.Members, view.Members);
            _runtime.State.View = view;
            _viewReceivers.ForEach(child => child.Tell(view));
            applications.Update(view);
        });
        Receive<AlarmsOf>(OnAlarms);
        Receive<PollAlarms>(_ => OnPollAlarms());
        Receive<GetRouter>(_ => Sender.Tell(_router));
        Receive<Terminated>(child => _runtime.Lifecycle.OnActorStopped(child.ActorRef.Path));
        Receive<FindCluster>(_ => StartFormation());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        var self = Self;
        Timers.StartPeriodicTimer("alarms", PollAlarms.Instance, AlarmInterval);
        _runtime.Node.Alarms.Observe(AlarmPublisher("raised"));
        var services = Context.ActorOf(
            ActorProps.Create(() => new ServicesActor(_runtime.Services, _runtime.CreateHandlerFactory, () => _runtime.View)), "services");
        _router = Context.ActorOf(
            ActorProps.Create(() => new RouterActor(
                _runtime.Router, _runtime.OrderedCalls, _runtime.Routes, _runtime.Plane, _runtime.LinkFactory, _runtime.Links, () => _runtime.View)),
            "router");
        var states = Context.ActorOf(ActorProps.Create(() => new StateGossipActor(_runtime.Plane, () => _runtime.Links.Active)), "states");
        var publish = AlarmPublisher("voters");
        var lease = Context.ActorOf(
            ActorProps.Create(() => new LeaseActor(_runtime.Node, _runtime.Plane.Leases, _runtime.Plane.States, _runtime.End, publish)),
            "lease");
        _viewReceivers.AddRange([services, _router, states, lease]); // services first, so that requests on new routes meet the new ring
        StartFeatures();
        Context.ActorOf(
            ActorProps.Create(() => new DetectorActor(
                _runtime.Node,
                _runtime.Options.Detection,
                _runtime.Plane.States,
                _runtime.ManagedNode.Starvation,
                () => _runtime.Links.Active,
                _runtime.Router.RerouteFrom)
            {
                IsOverloaded = () => _runtime.Plane.IsOverloadedReplica,
            }),
            "detector");
        Context.ActorOf(
            ActorProps.Create(() => new MembershipActor(
                _runtime.Options.Ring.PointsPerWeight, _runtime.Plane.Leases.Voters, view => self.Tell(view, ActorRefs.NoSender), _runtime.Node.Log)),
            "membership");
        Context.ActorOf(ActorProps.Create(() => new NodeQueryActor(_runtime.Queries, _runtime.Node.ThrottledLog)), NodeQueryActor.Name);
        foreach (var child in Context.GetChildren())
        {
            Context.Watch(child);
        }

        if (_runtime.HasServices)
        {
            StartFormation(); // this actor was restarted
        }
    }

    private void StartFeatures()
    {
        foreach (var (feature, actor) in _features)
        {
            var child = Context.ActorOf(actor.PropsOf(AlarmPublisher(feature)), actor.Name);
            _viewReceivers.Add(child);
            if (actor.ReceivesAlarms)
            {
                _alarmReceivers.Add(child);
            }
        }
    }

    private Action<ImmutableArray<Alarm>> AlarmPublisher(string source)
    {
        var self = Self;
        return alarms => self.Tell(new AlarmsOf(source, alarms), self);
    }

    private void OnAlarms(AlarmsOf alarms)
    {
        _alarms[alarms.Source] = alarms.All;
        _runtime.State.Alarms = [.. _alarms.Values.SelectMany(some => some)];
        _alarmReceivers.ForEach(child => child.Tell(new AlarmsChanged(_runtime.State.Alarms)));
        Remind();
    }

    /// <summary>Polls for what nobody reports when it changes, and logs what is still wrong.</summary>
    private void OnPollAlarms()
    {
        foreach (var feature in _runtime.Features)
        {
            var known = _alarms.GetValueOrDefault(feature.Name, []).Select(alarm => alarm.Text);
            if (feature.PollAlarms()?.ToImmutableArray() is { } alarms && !alarms.Select(alarm => alarm.Text).SequenceEqual(known))
            {
                OnAlarms(new(feature.Name, alarms));
            }
        }

        Remind();
    }

    private void Remind()
    {
        foreach (var (alarm, activeFor) in _reminders.Judge(_runtime.State.Alarms, _runtime.Node.Clock.Monotonic()))
        {
            _runtime.Node.Log.AlarmLasts(UtcText.DateAndMinute(_runtime.Node.Clock.GetUtcNow() - activeFor), alarm.Text);
        }
    }

    private void StartFormation()
    {
        if (Context.Child(BootstrapActor.Name).IsNobody())
        {
            var (options, node) = (_runtime.Options, _runtime.Options.Node);
            var self = new JoiningNode(
                Wire.MinVersion,
                Wire.MaxVersion,
                options.Shared,
                node.Seeds.IsEmpty ? [Voters.AddressOf(node)] : node.Seeds,
                node.Name,
                Voters.AddressOf(node),
                _runtime.State.Identity.Incarnation)
            {
                Database = _runtime.Connection is { IsOpen: true } connection ? connection.Store.Id : null,
                ClusterName = node.ClusterName,
                Application = _runtime.Application,
            };
            Context.ActorOf(GetBootstrapProps(self), BootstrapActor.Name);
        }
    }

    private Props GetBootstrapProps(JoiningNode self)
    {
        var formation = _runtime.Options.Formation;
        if (_runtime.Directory is not { } directory)
        {
            var usesTls = _runtime.Plane.Identity is not null;
            return ActorProps.Create(() => new BootstrapActor(_runtime, _runtime.Node, self, _runtime.Voters, formation, usesTls));
        }

        Func<IClusterControl, ReplicaBootstrap> create = control => new(_runtime, control, directory, _runtime.Node, self, formation.GiveUpAfter);
        Action<int, string> leave = _runtime.Lifecycle.LeaveFor;
        return ActorProps.Create(() => new ReplicaBootstrapActor(create, leave, typeof(VoterDowningProvider)));
    }

    /// <summary>The current alarms of one feature, of the lease, or of <see cref="RaisedAlarms"/>.</summary>
    private sealed record AlarmsOf(string Source, ImmutableArray<Alarm> All) : INoSerializationVerificationNeeded;

    private sealed class PollAlarms : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static PollAlarms Instance { get; } = new();
    }

    /// <summary>Requests the routing actor.</summary>
    internal sealed class GetRouter : INoSerializationVerificationNeeded
    {
        public static GetRouter Instance { get; } = new();
    }

    /// <summary>Starts the search for a cluster. Sent once the services exist, because requests may follow.</summary>
    internal sealed class FindCluster : INoSerializationVerificationNeeded
    {
        public static FindCluster Instance { get; } = new();
    }
}
