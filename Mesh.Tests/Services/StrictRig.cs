using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Text;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Services;

/// <summary>A strict service <c>s</c> on node1. The test controls its ring, its lease and its peers.</summary>
internal sealed class StrictRig
{
    private static readonly NodeIdentity Self = new("node1", 1);

    private readonly ReplyCollector _answers = new();
    private readonly StateGossip _states;
    private ulong _numbers;
    private readonly IActorRef _owner;
    private MeshView _view = MeshView.Empty;
    private ulong _id;

    public StrictRig(
        ActorSystem system, Affinity affinity = Affinity.Auto, int mailboxLimit = 1_000, TimeSpan forgetAfter = default, NodeLeases? leases = null)
    {
        _states = new StateGossip(Clock);
        Running = new RunningRequests(Clock, TimeSpan.FromMinutes(1));
        var defaults = TestOptions.Of().ServiceDefaults;
        Host = new KeyedHost(
            defaults with
            {
                Name = "s",
                Type = typeof(SavingActor),
                Affinity = affinity,
                MailboxLimit = mailboxLimit,
                PassivateAfter = forgetAfter > TimeSpan.Zero ? TimeSpan.FromMilliseconds(40) : defaults.PassivateAfter,
                ForgetAfter = forgetAfter,
            },
            maxPayloadBytes: 1_000,
            Clock,
            Running);
        if (affinity != Affinity.Preferred)
        {
            Host.Strict = new KeyOwnershipGuard("s", Self, _states, _ => HasLease, (_, _) => true, Clock, Safeguards.All) { Leases = leases };
        }

        var keys = new Keys(this);
        _owner = system.ActorOf(Props.Create(() => new KeyedServiceActor(Host, keys)));
    }

    public FakeTimeProvider Clock { get; } = new();

    public KeyedHost Host { get; }

    public RunningRequests Running { get; }

    /// <summary>The state of the keys; null for none.</summary>
    public StubState? State { get; init; }

    /// <summary>Activations wait for it.</summary>
    public Task Loaded { get; set; } = Task.CompletedTask;

    public bool HasLease { get; set; } = true;

    public bool ActivationFails { get; set; }

    /// <summary>Whether activations wait until they are cancelled.</summary>
    public bool ActivationHangs { get; set; }

    public bool DeactivationHangs { get; set; }

    /// <summary>Whether an actor has ended a turn for a call: what it awaits then, it awaits asynchronously.</summary>
    public bool HasTakenCall { get; private set; }

    /// <summary>What the actors did, in order.</summary>
    public ConcurrentQueue<string> Did { get; } = new();

    /// <summary>Releases the calls that wait, or that hang and ignore their cancellation.</summary>
    public TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RingState Told => _states.OwnRings.Single();

    /// <summary>Changes the members, and completes when the service knows it.</summary>
    public async Task TakeAsync(params string[] nodes)
    {
        var members = nodes.Select((node, i) => Member(node, i + 1)).ToArray();
        var ring = Ring.Build(members.Select(member => new RingMember(member.Name, 1)), 16);
        _view = new MeshView(
            _view.Version + 1,
            members[0],
            [.. members],
            null,
            new Dictionary<string, ServiceView> { ["s"] = new("s", ring, 1, [.. members]) }.ToFrozenDictionary());
        var rings = Host.Strict!.Rings;
        _owner.Tell(_view, ActorRefs.NoSender);
        await UntilAsync(() => Host.Strict.Rings > rings, "the ring is not taken");
        await _owner.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(20)); // it publishes the ring later in the same turn
    }

    /// <summary>Makes the peers report that they have released all their keys.</summary>
    public void PeersRelease()
    {
        foreach (var member in _view.Members.Where(member => member.Name != Self.Name))
        {
            _states.Receive(
                new NodeIdentity(member.Name, member.Incarnation),
                new Versioned<RingState>(Told with { Released = true }, ++_numbers));
        }
    }

    /// <summary>Returns a key that this node owns on a ring of these nodes.</summary>
    public static string KeyOf(string owner, params string[] nodes)
    {
        var ring = Ring.Build(nodes.Select(node => new RingMember(node, 1)), 16);
        return Enumerable.Range(0, 1_000).Select(i => $"key-{i}")
            .First(key => ring.Members[ring.OwnerAt(Ring.PositionOf(key))].Name == owner);
    }

    public Task<AttemptReply> Ask(string key, string what) => _answers.AnswerTo(Send(key, what));

    public ulong Send(string key, string what)
    {
        var id = Interlocked.Increment(ref _id);
        Host.Accept(new IncomingRequest(
            id, _answers, "s", key, Encoding.UTF8.GetBytes(what), Clock.Monotonic() + TimeSpan.FromSeconds(9))
        {
            Metadata = RequestMetadata.Create(RunningCall.CurrentChain),
        });
        return id;
    }

    public Task<AttemptReply> AnswerTo(ulong id) => _answers.AnswerTo(id);

    public bool IsAnswered(ulong id) => _answers.IsAnswered(id);

    public Task UntilAsync(Func<bool> condition, string otherwise) =>
        Eventually.Async(condition, () => $"{otherwise}; {string.Join(", ", Did)}", TimeSpan.FromSeconds(20));

    private static MeshMember Member(string name, int incarnation) => Members.Of(name, incarnation) with { Services = ["s"], Voter = true };

    private sealed class Keys(StrictRig rig) : ActorKeys(Props.Create(() => new SavingActor(rig)))
    {
        public override IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent)
        {
            var actor = base.Create(activation, served, parent);
            return rig.State is { } state ? new StubKey(actor, state) : actor;
        }
    }

    private sealed class SavingActor(StrictRig rig) : KeyedActor
    {
        protected override bool AroundReceive(Receive receive, object message)
        {
            var isHandled = base.AroundReceive(receive, message);
            rig.HasTakenCall |= message is ActorCall;
            return isHandled;
        }

        protected override async ValueTask OnActivate(ActivationContext context, CancellationToken cancellationToken)
        {
            await Task.Yield();
            rig.Did.Enqueue($"activate {context.Service}");
            await rig.Loaded;
            if (rig.ActivationHangs)
            {
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }

            if (rig.ActivationFails)
            {
                throw new InvalidOperationException("as asked");
            }
        }

        protected override async ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellationToken)
        {
            rig.Did.Enqueue($"deactivate {reason}");
            await Task.Yield();
            if (rig.DeactivationHangs)
            {
                await Task.Delay(Timeout.Infinite, CancellationToken.None);
            }
        }

        protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            var what = Encoding.UTF8.GetString(request.Payload.Span);
            rig.Did.Enqueue(what);
            switch (what)
            {
                case "wait":
                    await rig.Gate.Task.WaitAsync(cancellationToken);
                    break;
                case "hang":
                    await rig.Gate.Task;
                    break;
            }

            return Reply.With(BitConverter.GetBytes(request.UncheckedTerm));
        }
    }
}
