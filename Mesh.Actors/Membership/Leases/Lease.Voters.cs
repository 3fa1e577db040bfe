namespace Mesh.Membership;

/// <content>
/// Uses the voters' replies to detect an expiry that this node's own clock misses: the monotonic clock stops while a virtual machine is
/// paused. See <c>docs/internals/decisions/0024-takeover.md</c>.
/// </content>
internal sealed partial class Lease
{
    private readonly Dictionary<int, TimeSpan> _revokedAt = []; // by a voter's index, when the last grant ended that it has revoked
    private SeriesOfVoter?[] _series = []; // by a voter's index, the series of its last grant
    private int _grantsVersion;

    /// <summary>Changes whenever the result of <see cref="IsMajorityWith"/> for a voter may have changed.</summary>
    public int GrantsVersion => Volatile.Read(ref _grantsVersion);

    /// <summary>
    /// Records that a voter answered a ping without a grant. The lease lasts only while the grants of the other voters are a majority.
    /// </summary>
    /// <param name="voter">The voter's index.</param>
    /// <param name="silentFor">The time since its last grant, by its own clock.</param>
    /// <param name="now">When the reply was received.</param>
    public void Refused(int voter, TimeSpan silentFor, TimeSpan now)
    {
        if (silentFor < LeaseGrantor.WindowOf(_options.Duration))
        {
            return; // its last grant may still hold
        }

        lock (_gate)
        {
            EnsureCapacity(voter);
            if (_granted[voter] != TimeSpan.MinValue)
            {
                _revokedAt[voter] = Earlier(now, EndOfGrant(voter));
            }

            _granted[voter] = TimeSpan.MinValue;
            var newest = MajoritySentAt();
            var (end, reads) = (Later(now, EndOf(newest, _options.Duration)), Later(now, EndOf(newest, _options.ReadDuration)));
            if (_isOn && end.Ticks < _end)
            {
                Volatile.Write(ref _end, end.Ticks);
                Volatile.Write(ref _reads, _reads with { End = reads < _reads.End ? reads : _reads.End });
            }
        }
    }

    /// <summary>Whether these voters are a majority, together with this node if it is a voter.</summary>
    public bool IsMajority(HashSet<int> voters)
    {
        var (current, others) = (_voters.Now, 0);
        foreach (var index in current.Indexes)
        {
            others += index != current.Self && voters.Contains(index) ? 1 : 0;
        }

        return IsMajority(others);
    }

    /// <summary>Whether so many other voters are a majority, together with this node if it is a voter.</summary>
    public bool IsMajority(int others) => _voters.Now is var current && OwnVotes(current) + others >= current.Majority;

    /// <summary>
    /// Whether this node and the voter of a series are a majority, so that no node can have stood in for this one without that voter.
    /// </summary>
    /// <param name="series">The voter's grants to this node.</param>
    /// <param name="list">The number of the voter's list.</param>
    public bool IsMajorityWith(SeriesOfVoter series, long list)
    {
        lock (_gate)
        {
            var current = _voters.Now;
            return current.List.Number == list
                && current.Indexes.Any(index => index < _series.Length && _series[index] == series)
                && IsMajority(others: 1);
        }
    }

    /// <summary>When a voter's last grant ends or was revoked; <see cref="TimeSpan.MinValue"/> if it has given none.</summary>
    private TimeSpan EndOfGrant(int voter) => LastGrantOf(voter) is var sentAt && sentAt != TimeSpan.MinValue
        ? EndOf(sentAt, _options.Duration)
        : _revokedAt.GetValueOrDefault(voter, TimeSpan.MinValue);

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private int OwnVotes(VoterSet current) => current.Self != Quorum.None && !Volatile.Read(ref _isFenced) ? 1 : 0;

    /// <summary>
    /// Starts a new epoch if the voter's series has changed: it has reported this node as silent since its last grant, or it has restarted
    /// and may have.
    /// </summary>
    private void ContinueLocked(int voter, SeriesOfVoter? series)
    {
        EnsureCapacity(voter);
        if (series is not null && series != _series[voter])
        {
            _series[voter] = series;
            _grantsVersion++;
            Volatile.Write(ref _reads, _reads.InNextEpoch());
        }
    }
}
