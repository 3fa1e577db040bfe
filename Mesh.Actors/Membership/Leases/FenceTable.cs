using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Node incarnations that can never hold a lease again: so many voters have fenced them that no majority is left.</summary>
/// <remarks>
/// Thread-safe. If a voter reports an incarnation several times, the earliest expiry counts: the
/// later reports were only longer on their way.
/// </remarks>
internal sealed class FenceTable(Quorum voters)
{
    private const int MaxNodes = 1_024;

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeIdentity, Entry> _fenced = [];
    private readonly Queue<NodeIdentity> _order = new(); // the oldest first

    /// <summary>Records that a voter has fenced an incarnation.</summary>
    /// <param name="voter">The voter's index.</param>
    /// <param name="fence">The fence that it reported.</param>
    /// <param name="now">When the report arrived, on the monotonic clock.</param>
    public void Add(int voter, in Fence fence, TimeSpan now)
    {
        lock (_gate)
        {
            if (!_fenced.TryGetValue(fence.Node, out var entry))
            {
                entry = NewEntry(fence.Node);
            }

            var lapse = now + fence.LapsesIn;
            if (lapse < entry.LapseOf(voter))
            {
                entry.Set(voter, lapse);
            }
        }
    }

    /// <summary>
    /// Applies the restart of a voter. To the new incarnation, nodes that were removed before are not members, so it
    /// grants them nothing; the former one's grants to them expire. Fences of current members that the former
    /// incarnation reported do not bind the new one.
    /// </summary>
    /// <param name="voter">The voter's index.</param>
    /// <param name="removed">The nodes that were removed before.</param>
    /// <param name="present">The current members.</param>
    /// <param name="lapsesIn">When the last grants of the former incarnation have expired at the latest.</param>
    /// <param name="now">The current monotonic time.</param>
    public void ResetVoter(
        int voter, IEnumerable<NodeIdentity> removed, IEnumerable<NodeIdentity> present, TimeSpan lapsesIn, TimeSpan now)
    {
        lock (_gate)
        {
            foreach (var node in present)
            {
                if (_fenced.TryGetValue(node, out var entry))
                {
                    entry.Set(voter, TimeSpan.MaxValue);
                    entry.Decided = TimeSpan.MaxValue;
                }
            }
        }

        foreach (var node in removed)
        {
            Add(voter, new Fence(node, lapsesIn), now);
        }
    }

    /// <summary>Whether an incarnation holds no lease at this monotonic time, and never will again.</summary>
    public bool HasExpired(NodeIdentity node, TimeSpan now)
    {
        lock (_gate)
        {
            return _fenced.TryGetValue(node, out var entry) && (entry.Decided <= now || entry.LapseBy(voters.Now) <= now);
        }
    }

    /// <summary>
    /// Called before the voters change: an incarnation that enough current voters have fenced stays fenced under any later list.
    /// </summary>
    public void Decide()
    {
        lock (_gate)
        {
            foreach (var entry in _fenced.Values)
            {
                var lapse = entry.LapseBy(voters.Now);
                entry.Decided = lapse < entry.Decided ? lapse : entry.Decided;
            }
        }
    }

    private Entry NewEntry(NodeIdentity node)
    {
        if (_fenced.Count >= MaxNodes)
        {
            _fenced.Remove(_order.Dequeue());
        }

        _order.Enqueue(node);
        return _fenced[node] = new Entry();
    }

    /// <summary>The fences of one incarnation.</summary>
    private sealed class Entry
    {
        private TimeSpan[] _lapses = []; // by a voter's index, when its grants expire; MaxValue: not fenced by it

        /// <summary>When the grants of enough voters of an earlier list had expired; <see cref="TimeSpan.MaxValue"/> for never.</summary>
        public TimeSpan Decided { get; set; } = TimeSpan.MaxValue;

        public TimeSpan LapseOf(int voter) => voter < _lapses.Length ? _lapses[voter] : TimeSpan.MaxValue;

        public void Set(int voter, TimeSpan lapse)
        {
            var length = _lapses.Length;
            if (voter >= length)
            {
                Array.Resize(ref _lapses, voter + 1);
                Array.Fill(_lapses, TimeSpan.MaxValue, length, voter + 1 - length);
            }

            _lapses[voter] = lapse;
        }

        /// <summary>Returns when the grants of so many voters have expired that the rest are no majority.</summary>
        public TimeSpan LapseBy(VoterSet voters)
        {
            Span<TimeSpan> sorted = stackalloc TimeSpan[voters.Indexes.Length];
            for (var i = 0; i < sorted.Length; i++)
            {
                sorted[i] = LapseOf(voters.Indexes[i]);
            }

            sorted.Sort();
            return sorted[voters.Veto - 1];
        }
    }
}
