using System.Collections.Immutable;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>This node's part in changes of the voters: what it promises, accepts and adopts. Thread-safe.</summary>
/// <remarks>Decides nothing: see <see cref="VoterRecord"/>.</remarks>
internal sealed class VoterRegister
{
    private const int MaxFenced = 512; // per answer, which has 64 KiB at most

    private readonly Lock _gate = new();
    private readonly NodeContext _node;
    private readonly NodeLeases _leases;
    private readonly StateGossip _states;
    private readonly IVoterStore _store;
    private readonly TimeSpan _window;
    private VoterRecord _record;
    private TimeSpan _settledAt;
    private int _proposers;

    /// <param name="node">The node's clock and log.</param>
    /// <param name="leases">The node's leases, which follow this register's list.</param>
    /// <param name="states">Publishes the list.</param>
    /// <param name="store">Where the node keeps its record.</param>
    /// <param name="window">
    /// How long a voter must have had a list before it accepts the next one; null for as long as a grant lasts.
    /// </param>
    public VoterRegister(NodeContext node, NodeLeases leases, StateGossip states, IVoterStore store, TimeSpan? window = null)
    {
        (_node, _leases, _states, _store) = (node, leases, states, store);
        _window = window ?? LeaseGrantor.WindowOf(leases.Options);
        _settledAt = Now + _window; // an earlier incarnation may have made grants until now
        _record = store.Read() is { } stored && stored.Voters == leases.Voters.List ? stored : VoterRecord.Of(leases.Voters.List);
        Publish(withFences: false);
        if (Voters.Number > 0)
        {
            node.Log.VotersKnown(Voters.ToString(), Voters.Number);
        }
    }

    /// <summary>The list that this node uses.</summary>
    public VoterList Voters => Volatile.Read(ref _record).Voters;

    private TimeSpan Now => _node.Clock.Monotonic();

    /// <summary>
    /// Returns a unique proposer id for one change. Two concurrent changes through this node must not share a ballot: both could be agreed
    /// on.
    /// </summary>
    public string NewProposer() => $"{_states.Self} {Interlocked.Increment(ref _proposers)}";

    /// <summary>Answers a proposer, after the answer was stored.</summary>
    /// <param name="question">Its question; null only to see what this node has.</param>
    public VoterAnswer Answer(VoterQuestion? question)
    {
        lock (_gate)
        {
            var (verdict, fault) = (VoterVerdict.Refused, _store.Fault);
            if (question is not null && fault is null)
            {
                (var next, verdict) = _record.Answer(question, Now >= _settledAt);
                fault = ReferenceEquals(next, _record) ? null : _store.Write(next);
                if (fault is null)
                {
                    Volatile.Write(ref _record, next);
                    Publish(withFences: false);
                }
            }

            // In this order: a fence that is missing here is published together with what this node has accepted.
            return new(
                fault is null ? verdict : VoterVerdict.Refused,
                _record.Voters,
                _record.Promised,
                _record.Accepted,
                [.. _leases.Grants.FencesAt(Now).Take(MaxFenced).Select(FencedNode.Of)],
                fault);
        }
    }

    /// <summary>Adopts the list of a peer, if it is newer.</summary>
    /// <param name="peer">The peer's state.</param>
    public void Learn(NodeState peer)
    {
        if (peer.Voters is { } report)
        {
            Adopt(report.Voters, [.. peer.Fences.Select(fence => fence.Node)]);
        }
    }

    /// <summary>Adopts a list that was agreed on, if it is newer.</summary>
    /// <param name="list">The list.</param>
    /// <param name="fenced">The incarnations fenced by the node that supplied the list.</param>
    public void Adopt(VoterList list, ImmutableArray<NodeIdentity> fenced)
    {
        lock (_gate)
        {
            var (before, next) = (_record, _record.Adopt(list));
            if (ReferenceEquals(before, next))
            {
                return;
            }

            Volatile.Write(ref _record, next);
            _leases.Adopt(list, [.. fenced.Where(node => node != _states.Self)], isFenced: fenced.Contains(_states.Self));
            _settledAt = Now + _window;
            Publish(withFences: true);
            _node.Log.VotersChanged(list.ToString(), list.Number, before.Voters.ToString());
            if (_store.Write(next) is { } fault)
            {
                _node.Log.VotersUnstored(fault);
            }
        }
    }

    /// <summary>
    /// Stores that this node is the only voter, from its next start on. For a permanently lost majority: it bypasses agreement.
    /// </summary>
    /// <returns>Why it can't be stored, as a sentence; null if it was.</returns>
    public string? Recover()
    {
        lock (_gate)
        {
            return _store.Write(VoterRecord.Of(_record.Voters.Recovered(_leases.Voters.Own)));
        }
    }

    /// <param name="withFences">Whether the list is new on this node: its fences must then be published no later than the list.</param>
    private void Publish(bool withFences)
    {
        var report = _record is { Voters.Number: 0, Accepted: null } ? null : new VoterReport(_record.Voters, _record.AcceptedNumber);
        var fences = withFences ? _leases.Grants.FencesAt(Now) : [];
        _states.Publish(own => withFences ? own with { Voters = report, Fences = fences }
            : own.Voters == report ? own
            : own with { Voters = report });
    }
}
