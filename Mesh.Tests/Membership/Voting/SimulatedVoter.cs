using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Membership;

/// <summary>One node of a <see cref="VoterChangeSimulation"/>, over all its starts: what it has stored stays.</summary>
internal sealed class SimulatedVoter(NodeOptions options, LeaseOptions lease, Func<double> now, VoterRule off) : IVoterStore
{
    private VoterRecord? _stored;
    private int _upSince; // the start that has become Up

    public HostPort Address { get; } = Voters.AddressOf(options);

    public TimeProvider Clock { get; } = new SimulatedClock(now);

    /// <summary>How often it has started.</summary>
    public int Starts { get; private set; }

    public bool IsRunning { get; private set; }

    /// <summary>Whether the cluster has downed this start of it.</summary>
    public bool IsDowned { get; set; }

    public NodeIdentity Identity { get; private set; } = new("", 0);

    public NodeLeases Leases { get; private set; } = null!;

    public VoterRegister Register { get; private set; } = null!;

    private StateGossip States { get; set; } = null!;

    /// <summary>The list that it would start with.</summary>
    public VoterList Stored => _stored?.Voters ?? Voters.ListOf(options);

    string? IVoterStore.Fault => null;

    public void Start()
    {
        Starts++;
        (IsRunning, IsDowned) = (true, false);
        Identity = new(Address.Host, Starts);
        _stored = off == VoterRule.Stored ? null : _stored;
        Leases = new NodeLeases(options with { StoredVoters = _stored is { Voters.Number: > 0 } ? _stored.Voters : null }, lease, Clock);
        States = new StateGossip(Clock) { Self = Identity };
        Register = new VoterRegister(
            new NodeContext(Address.Host, Clock, NullLogger.Instance), Leases, States, this, off == VoterRule.Settled ? TimeSpan.Zero : null);
    }

    public void Stop() => IsRunning = false;

    /// <summary>Returns what it publishes.</summary>
    public NodeState ReadState()
    {
        States.Publish(own => own with { Fences = Leases.Grants.FencesAt(Clock.Monotonic()) });
        return States.Own;
    }

    public void Receive(HostPort peer, NodeState state)
    {
        Register.Learn(off == VoterRule.InheritedFences ? state with { Fences = [] } : state);
        if (Leases.Voters.IndexOf(peer) is var voter and not Quorum.None && Leases.CountsFencesOf(state))
        {
            foreach (var fence in state.Fences)
            {
                Leases.Fences.Add(voter, fence, Clock.Monotonic());
            }
        }

        AddOwnFences();
    }

    public void Adopt(VoterList list, IEnumerable<FencedNode> fenced) =>
        Register.Adopt(list, off == VoterRule.InheritedFences ? [] : [.. fenced.Select(node => node.ToIdentity())]);

    public void Fence(NodeIdentity node)
    {
        Leases.Grants.Fence(node, Clock.Monotonic());
        AddOwnFences();
    }

    public void ApplyView(MeshView view, IEnumerable<NodeIdentity> downed)
    {
        Leases.Grants.ApplyView(view, Clock.Monotonic());
        if (_upSince != Starts)
        {
            _upSince = Starts;
            foreach (var node in downed)
            {
                Leases.Grants.Fence(node, Clock.Monotonic());
            }
        }
    }

    public string Describe() => $"{Address.Host} list {Leases.Voters.List.Number} [{Leases.Voters.List}]{(IsRunning ? "" : ", down")}";

    VoterRecord? IVoterStore.Read() => _stored;

    string? IVoterStore.Write(VoterRecord record)
    {
        _stored = record;
        return null;
    }

    private void AddOwnFences()
    {
        if (Leases.Voters.Self is var self and not Quorum.None)
        {
            foreach (var fence in Leases.Grants.FencesAt(Clock.Monotonic()))
            {
                Leases.Fences.Add(self, fence, Clock.Monotonic());
            }
        }
    }

    private sealed class SimulatedClock(Func<double> now) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => (long)(now() * TimeSpan.TicksPerSecond);
    }
}
