using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>The voter's side of leases: decides which nodes get a grant, and which never will again. Thread-safe.</summary>
/// <remarks>
/// Grants go to members that are reachable and not Down in the voter's own view, and only while the voter itself is Up or leaving there. A
/// member becomes Up only when all agree. By then, a restarted voter sees members that are about to be removed as Down, and does not see
/// those that were removed before it joined. It never fences the latter, since it does not know them; other nodes do not need that fence:
/// see <see cref="FenceTable.ResetVoter"/>. A restarted voter grants nothing until all grants of its former incarnation have expired: if
/// all voters died at once, the new cluster that they form does not know a node that still holds such grants.
/// </remarks>
internal sealed class LeaseGrantor
{
    /// <summary>How long a fence is published.</summary>
    public static readonly TimeSpan PublishedFor = TimeSpan.FromSeconds(60);

    /// <summary>The most silent nodes that one reply lists.</summary>
    public const int MaxSilent = 100;

    // Three clocks are involved: the holder's, this one, and that of the node that waits. Each may drift by
    // 200 ppm; one millisecond covers rounding.
    private const double MaxDrift = 1e-3;

    private readonly Lock _gate = new();
    private readonly TimeSpan _startedAt;
    private readonly TimeSpan _window;
    private readonly TimeSpan _grantsFrom;
    private readonly Dictionary<NodeIdentity, TimeSpan> _grantedAt = [];
    private readonly Dictionary<NodeIdentity, GrantSeries> _series = [];
    private readonly Dictionary<NodeIdentity, (TimeSpan At, TimeSpan Lapse)> _fenced = [];
    private uint _seriesBegun;
    private FrozenSet<NodeIdentity> _entitled = [];
    private long _list; // the number of the list under which this node votes
    private bool _isVoter = true;
    private ImmutableArray<NodeIdentity> _others = []; // all other members: a voter always grants itself a lease, and never pings itself

    /// <param name="options">How long a grant lasts.</param>
    /// <param name="now">When this voter started: an earlier incarnation may have made grants until then.</param>
    /// <param name="hasNoPast">Whether it grants at once: only if no earlier incarnation can have made grants to others.</param>
    public LeaseGrantor(LeaseOptions options, TimeSpan now, bool hasNoPast = false)
    {
        _startedAt = now;
        _window = WindowOf(options);
        _grantsFrom = hasNoPast ? now : now + _window;
    }

    /// <summary>Returns how long other nodes wait for a grant to expire.</summary>
    public static TimeSpan WindowOf(LeaseOptions options) => WindowOf(options.Duration);

    /// <summary>Returns how long other nodes wait until a lease of this duration has certainly ended.</summary>
    public static TimeSpan WindowOf(TimeSpan duration) => (duration * (1 + MaxDrift)) + TimeSpan.FromMilliseconds(1);

    /// <summary>Returns a lower bound, allowing for clock drift, of a duration that another node has measured.</summary>
    public static TimeSpan AtLeast(TimeSpan measured) => measured * (1 - MaxDrift);

    /// <summary>Sets the list of voters that this node uses: only nodes with the same one get grants from now on.</summary>
    /// <param name="list">Its number.</param>
    /// <param name="isVoter">
    /// Whether this node is on the list. If not, it grants nothing, but keeps its fences in case it becomes a voter.
    /// </param>
    public void UseList(long list, bool isVoter)
    {
        lock (_gate)
        {
            (_list, _isVoter) = (list, isVoter);
            foreach (var series in _series.Values)
            {
                series.End(); // granted under another list
            }
        }
    }

    /// <summary>Handles a ping, and returns what to answer.</summary>
    /// <param name="node">The sender.</param>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="list">The number of the voter list that the sender uses.</param>
    public GrantAnswer Answer(NodeIdentity node, TimeSpan now, long list)
    {
        lock (_gate)
        {
            if (!_isVoter || list != _list || now < _grantsFrom || !_entitled.Contains(node) || _fenced.ContainsKey(node))
            {
                return new(0, AtLeastZero(now - LastGrantTo(node)));
            }

            _grantedAt[node] = now;
            if (!_series.TryGetValue(node, out var series) || series.HasEnded)
            {
                _series[node] = series = new GrantSeries(++_seriesBegun);
            }

            return new(series.Number, TimeSpan.Zero);
        }
    }

    /// <summary>Returns a node's current series of grants; null if it has ended, or there never was one.</summary>
    public GrantSeries? SeriesOf(NodeIdentity node)
    {
        lock (_gate)
        {
            return _series.GetValueOrDefault(node) is { HasEnded: false } series ? series : null;
        }
    }

    /// <summary>Returns the time since the last grant to a member.</summary>
    public TimeSpan SilenceOf(NodeIdentity node, TimeSpan now)
    {
        lock (_gate)
        {
            return now - LastGrantTo(node);
        }
    }

    /// <summary>
    /// Returns the time since the last grant to a member, for a decision to stand in for it. Ends its series if that is long enough.
    /// </summary>
    /// <param name="node">The member.</param>
    /// <param name="readLease">How long its <see cref="ReadLease"/> lasts: a shorter silence proves nothing.</param>
    /// <param name="now">The current monotonic time.</param>
    public TimeSpan ReportSilenceOf(NodeIdentity node, TimeSpan readLease, TimeSpan now)
    {
        lock (_gate)
        {
            var silence = now - LastGrantTo(node);
            if (silence >= readLease)
            {
                EndSeries(node);
            }

            return silence;
        }
    }

    /// <summary>Returns the other members that have had no grant for a while, shortest silence first, and ends their series.</summary>
    public ImmutableArray<Silence> ReportSilentAt(TimeSpan now)
    {
        lock (_gate)
        {
            ImmutableArray<Silence> silent =
            [
                .. _others.Select(node => new Silence(node, now - LastGrantTo(node)))
                    .Where(silence => silence.For >= _window / 4)
                    .OrderBy(silence => silence.For)
                    .Take(MaxSilent),
            ];
            foreach (var silence in silent)
            {
                EndSeries(silence.Node);
            }

            return silent;
        }
    }

    /// <summary>
    /// Applies a membership change, and fences members that are Down, except this voter itself: its grant to itself ends only with its
    /// process, so no node may count it as expired.
    /// </summary>
    public void ApplyView(MeshView view, TimeSpan now)
    {
        var mayGrant = view.Self is { Status: MemberStatus.Up or MemberStatus.Leaving or MemberStatus.Exiting };
        var entitled = mayGrant
            ? view.Members.Where(member => member is { Reachable: true, Status: not MemberStatus.Down })
                .Select(member => member.Identity)
                .ToFrozenSet()
            : [];
        lock (_gate)
        {
            _entitled = entitled;
            _others = [.. view.Members.Select(member => member.Identity)
                .Where(member => member != view.Self?.Identity && member.CanBeRelayed)];
            foreach (var member in view.Members
                .Where(member => member.Status == MemberStatus.Down && member.Identity != view.Self?.Identity))
            {
                FenceLocked(member.Identity, now);
            }
        }
    }

    /// <summary>Fences an incarnation that the cluster has removed, for good.</summary>
    public void Fence(NodeIdentity node, TimeSpan now)
    {
        lock (_gate)
        {
            FenceLocked(node, now);
        }
    }

    /// <summary>Returns the fences to publish at this time, the newest first.</summary>
    public ImmutableArray<Fence> FencesAt(TimeSpan now)
    {
        lock (_gate)
        {
            return
            [
                .. _fenced.Where(fence => now - fence.Value.At < PublishedFor)
                    .OrderByDescending(fence => fence.Value.At)
                    .Select(fence => new Fence(fence.Key, AtLeastZero(fence.Value.Lapse - now))),
            ];
        }
    }

    private void FenceLocked(NodeIdentity node, TimeSpan now)
    {
        if (_fenced.ContainsKey(node))
        {
            return;
        }

        if (_fenced.Count >= NodeState.MaxFences)
        {
            _fenced.Remove(_fenced.MinBy(fence => fence.Value.At).Key); // it is not a member, so it gets no grant anyway
        }

        _fenced[node] = (now, LastGrantTo(node) + _window);
        _grantedAt.Remove(node);
        EndSeries(node);
        _series.Remove(node);
    }

    private void EndSeries(NodeIdentity node) => _series.GetValueOrDefault(node)?.End();

    /// <summary>
    /// Returns the time of the last grant. If this incarnation made none, that is its start: an earlier one may have granted until then.
    /// </summary>
    private TimeSpan LastGrantTo(NodeIdentity node) =>
        _fenced.TryGetValue(node, out var fence) ? fence.Lapse - _window : _grantedAt.GetValueOrDefault(node, _startedAt);

    private static TimeSpan AtLeastZero(TimeSpan time) => time > TimeSpan.Zero ? time : TimeSpan.Zero;
}
