using System.Collections.Frozen;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Transport;

namespace Mesh.Tests.Simulation;

/// <summary>
/// The lease of a process, the state that it publishes, and the strict keys that it may serve. It does the work of
/// <see cref="LeaseActor"/>, <see cref="StateGossipActor"/> and <see cref="KeyedServiceActor"/> without actors.
/// </summary>
internal sealed class SimDuties
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(10);

    private readonly SimProcess _process;
    private readonly DataPlane _plane;
    private readonly Action<string> _end;
    private readonly SeededRandom _random;
    private readonly StatePublisher _publisher;
    private readonly LeaseLossTimer _lossTimer = new();
    private Dictionary<NodeIdentity, int> _voters = [];
    private TimeSpan _publishedAt;
    private bool _isPublishing;

    public SimDuties(SimProcess process, SeededRandom random, Action<string> end)
    {
        (_process, _random, _end) = (process, random, end);
        _plane = process.Runtime.Plane;
        Keys = new KeyOwnershipGuard(
            Deployment.Counter,
            process.Identity,
            _plane.States,
            _plane.Leases.Own.Holds,
            _plane.Leases.Fences.HasExpired,
            process.Clock,
            _plane.Node.Safeguards);
        _publisher = new StatePublisher(_plane.States);
        _plane.States.Changed += PublishSoon;
        _plane.States.RelaysPending += () => process.Schedule(BatchDelay, () => _publisher.Relay(process.Runtime.Links.Active));
        _plane.States.NodeReceived += OnNodeState;
        process.Schedule(Look, OnLook);
    }

    public KeyOwnershipGuard Keys { get; }

    private TimeSpan Now => _process.Clock.Monotonic();

    /// <summary>Whether a request for the key would start here now.</summary>
    public bool Serves(ulong position) =>
        _process.IsAlive && !_process.IsFrozen && Keys.OwnershipAt(position) == KeyOwnership.Serve && Keys.HasLease;

    public void OnView(MeshView view)
    {
        var rings = Keys.Rings;
        Keys.ApplyView(view);
        if (Keys.Rings is var taken && taken != rings)
        {
            // Running requests must end first, and their actors must save their state.
            _process.Schedule(_random.SecondsByScale(0.001, 1), () => Keys.ReportWorkStopped(taken));
        }

        var before = _voters;
        _voters = view.Members
            .Where(member => _plane.Leases.Voters.IndexOf(member.Address) != Quorum.None)
            .ToDictionary(member => member.Identity, member => _plane.Leases.Voters.IndexOf(member.Address));
        foreach (var voter in _voters.Keys.Where(voter => !before.ContainsKey(voter)))
        {
            if (_plane.States.NodeOf(voter) is { } known)
            {
                OnNodeState(voter, known.State.Aged(Now - known.At));
            }
        }

        _plane.Leases.Grantor?.ApplyView(view, Now);
        _plane.States.RetainMembers(view.Members.Select(member => member.Identity).ToFrozenSet());
        PublishFences();
    }

    public void OnRemoved(NodeIdentity node)
    {
        _plane.Leases.Removed.Add(node);
        _plane.Leases.Grantor?.Fence(node, Now);
        PublishFences();
    }

    private void OnLook()
    {
        _process.Schedule(Look, OnLook);
        Keys.CheckExpiredLeases();
        var lost = _lossTimer.Advance(Now, _plane.Leases.Own.Check(Now));
        if (lost >= _plane.Options.Lease.ExitAfter)
        {
            _end($"no lease for {lost.TotalSeconds:0.0} s");
        }
        else if (Now - _publishedAt >= PublishInterval)
        {
            _publishedAt = Now;
            PublishFences();
            StatePublisher.PublishAgain(_process.Runtime.Links.Active);
        }
    }

    private void PublishFences()
    {
        if (_plane.Leases.Grantor is not { } grantor)
        {
            return;
        }

        var fences = grantor.FencesAt(Now);
        foreach (var fence in fences)
        {
            _plane.Leases.Fences.Add(_plane.Leases.Voters.Self, fence, Now);
        }

        _plane.States.Publish(own => own.Fences.IsEmpty && fences.IsEmpty ? own : own with { Fences = fences });
    }

    private void PublishSoon()
    {
        if (!_isPublishing)
        {
            _isPublishing = true;
            _process.Schedule(TimeSpan.Zero, () =>
            {
                _isPublishing = false;
                StatePublisher.PublishOwn(_process.Runtime.Links.Active);
            });
        }
    }

    private void OnNodeState(NodeIdentity peer, NodeState state)
    {
        if (_voters.TryGetValue(peer, out var voter))
        {
            foreach (var fence in state.Fences)
            {
                _plane.Leases.Fences.Add(voter, fence, Now);
            }
        }
    }
}
