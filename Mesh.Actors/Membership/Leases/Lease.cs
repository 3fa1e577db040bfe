using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>This node's lease: it may start strict work for as long as a majority of voters answers its pings.</summary>
/// <remarks>
/// A grant counts from when its ping was <em>sent</em>. So the voter's own count of the same grant ends later, however long the
/// reply took: see <see cref="LeaseGrantor"/>. Thread-safe; read once for each strict request.
/// </remarks>
internal sealed partial class Lease
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Quorum _voters;
    private readonly LeaseOptions _options;
    private readonly bool _isOn;
    private TimeSpan[] _granted = []; // by a voter's index, when the last ping that it granted was sent
    private long _end;
    private ReadLease _reads;
    private TimeSpan _receivedAt = TimeSpan.MinValue; // when the latest grant was received
    private bool _wasHeld; // at the last check
    private bool _everHeld;
    private bool _isFenced; // this node no longer counts its own vote: it may be the last to learn of its removal

    /// <param name="voters">The voters that grant the lease.</param>
    /// <param name="options">How long a grant lasts.</param>
    /// <param name="isOn">False only in tests: the lease is then always held.</param>
    public Lease(Quorum voters, LeaseOptions options, bool isOn = true)
    {
        _voters = voters;
        _options = options;
        _isOn = isOn;
        _end = isOn ? EndOf(MajoritySentAt(), options.Duration).Ticks : long.MaxValue;
        _reads = new ReadLease(new TimeSpan(_end), Epoch: 0); // no grant yet: the lease is held forever or not at all
    }

    /// <summary>
    /// Raised when the lease is lost (false) or held again (true). Runs on the thread that checks, up to one check late.
    /// </summary>
    public event Action<bool>? Changed;

    /// <summary>When the lease expires, on the monotonic clock, unless it is renewed.</summary>
    public TimeSpan End => new(Volatile.Read(ref _end));

    /// <summary>The right to answer for durable keys from memory.</summary>
    public ReadLease Reads => Volatile.Read(ref _reads);

    /// <summary>Returns when to call <see cref="Check"/> again: a lease that is held is hardly ever lost before its end.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="interval">The time between two checks when it may be lost, or held again.</param>
    public TimeSpan NextCheckIn(TimeSpan now, TimeSpan interval)
    {
        var end = End;
        return end == TimeSpan.MinValue || end - now <= interval ? interval
            : end - now > MaxPause ? MaxPause
            : end - now;
    }

    /// <summary>Whether strict work may start at this monotonic time.</summary>
    public bool Holds(TimeSpan now) => now < End;

    /// <summary>Records a voter's grant, in reply to a ping.</summary>
    /// <param name="voter">The voter's index.</param>
    /// <param name="sentAt">When the ping was sent, on the monotonic clock.</param>
    /// <param name="now">When the reply was received.</param>
    /// <param name="series">The series that the grant belongs to; null if the voter sends none.</param>
    public void Granted(int voter, TimeSpan sentAt, TimeSpan now, SeriesOfVoter? series = null)
    {
        lock (_gate)
        {
            ContinueLocked(voter, series);

            // Threads may take the lock in a different order than they received replies.
            _receivedAt = now > _receivedAt ? now : _receivedAt;
            EnsureCapacity(voter);
            if (sentAt > _granted[voter])
            {
                _granted[voter] = sentAt;
                var newest = MajoritySentAt();
                Volatile.Write(ref _end, Math.Max(_end, EndOf(newest, _options.Duration).Ticks));
                Volatile.Write(ref _reads, _reads.Renewed(EndOf(newest, _options.ReadDuration), _receivedAt));
            }
        }
    }

    /// <summary>
    /// Called when the voters have changed: from now on, the grants of the new ones count. Until those arrive, a held lease lasts as long
    /// as it would have without the change.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="isFenced">Whether others have fenced this node.</param>
    public void ApplyVoters(TimeSpan now, bool isFenced)
    {
        lock (_gate)
        {
            _isFenced |= isFenced;
            _grantsVersion++;
            if (!_isOn)
            {
                return;
            }

            var newest = MajoritySentAt();
            var (end, reads) = (EndOf(newest, _options.Duration), EndOf(newest, _options.ReadDuration));
            var wasSole = End == TimeSpan.MaxValue;
            Volatile.Write(ref _end, Math.Max(wasSole ? (now + _options.Duration).Ticks : _end, end.Ticks));
            Volatile.Write(
                ref _reads, (wasSole ? _reads with { End = now + _options.ReadDuration } : _reads).Renewed(reads, now));
        }
    }

    /// <summary>Returns the state of the lease at this monotonic time. A revoked grant counts until its revocation.</summary>
    public LeaseState StateAt(TimeSpan now)
    {
        lock (_gate)
        {
            var voters = _voters.Now;
            var granting = voters.Indexes.Count(voter =>
                now < EndOf(GrantedAt(voters, voter), _options.Duration) || now < _revokedAt.GetValueOrDefault(voter, TimeSpan.MinValue));
            return new LeaseState(Holds(now), granting, voters.Indexes.Length);
        }
    }

    /// <summary>Returns the voters whose last grant has expired, or that have never granted any.</summary>
    public ImmutableArray<SilentVoter> SilentAt(TimeSpan now)
    {
        if (End == TimeSpan.MaxValue)
        {
            return []; // the lease does not depend on any other voter
        }

        lock (_gate)
        {
            return
            [
                .. _voters.Now.Indexes
                    .Where(voter => voter != _voters.Self)
                    .Select(voter => (address: _voters.Now.Known[voter], End: EndOfGrant(voter)))
                    .Where(voter => now >= voter.End)
                    .Select(voter => new SilentVoter(voter.address, voter.End == TimeSpan.MinValue ? null : now - voter.End)),
            ];
        }
    }

    /// <summary>Reports a change since the last check. Called by one thread at a time.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="since">Since when this node is Up, and should hold a lease; null before.</param>
    /// <returns>How long the lease has been lost, or not held since it should be; null while it is held, and before.</returns>
    public TimeSpan? Check(TimeSpan now, TimeSpan? since = null)
    {
        var end = End;
        var holds = now < end;
        _everHeld |= end > TimeSpan.MinValue;
        if (holds != _wasHeld)
        {
            _wasHeld = holds;
            Changed?.Invoke(holds);
        }

        return holds ? null : _everHeld ? now - end : now - since;
    }

    /// <summary>Returns the latest time such that a majority of voters has granted a ping sent then or later.</summary>
    private TimeSpan MajoritySentAt()
    {
        var voters = _voters.Now;
        Span<TimeSpan> sorted = stackalloc TimeSpan[voters.Indexes.Length];
        for (var i = 0; i < sorted.Length; i++)
        {
            sorted[i] = GrantedAt(voters, voters.Indexes[i]);
        }

        sorted.Sort();
        return sorted[^voters.Majority];
    }

    /// <summary>
    /// Returns the send time of the last ping that a voter granted. A voter always has its own grant. That alone is a majority only for a
    /// single voter, which waits before it forms a cluster.
    /// </summary>
    private TimeSpan GrantedAt(VoterSet voters, int voter) =>
        voter == voters.Self ? (_isFenced ? TimeSpan.MinValue : TimeSpan.MaxValue)
        : LastGrantOf(voter) is var sentAt && sentAt >= voters.Since ? sentAt
        : TimeSpan.MinValue; // granted under an earlier list

    private TimeSpan LastGrantOf(int voter) => voter < _granted.Length ? _granted[voter] : TimeSpan.MinValue;

    private void EnsureCapacity(int voter)
    {
        var length = _granted.Length;
        if (voter >= length)
        {
            Array.Resize(ref _granted, voter + 1);
            Array.Fill(_granted, TimeSpan.MinValue, length, voter + 1 - length);
            Array.Resize(ref _series, voter + 1);
        }
    }

    private static TimeSpan EndOf(TimeSpan sentAt, TimeSpan duration) =>
        sentAt == TimeSpan.MinValue || sentAt == TimeSpan.MaxValue ? sentAt : sentAt + duration;
}

/// <summary>The state of a node's lease.</summary>
/// <param name="Holds">Whether strict work may start.</param>
/// <param name="Answering">The number of voters whose grant has not expired, including the node itself.</param>
/// <param name="Voters">The number of voters.</param>
internal readonly record struct LeaseState(bool Holds, int Answering, int Voters);
