using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// Has the voters confirm, after a read has arrived, that this node may answer it from memory (like Raft's ReadIndex). One round runs at a
/// time; reads that arrive before the next round starts share it. Thread-safe.
/// </summary>
/// <param name="lease">Decides which voters are a majority.</param>
/// <param name="voters">The voters.</param>
/// <param name="clock">The node's clock.</param>
/// <param name="isOn">False if the node trusts its own clock.</param>
internal sealed class ReadConfirmations(Lease lease, Quorum voters, TimeProvider clock, bool isOn)
{
    /// <summary>How long a request waits for the voters before it asks the store.</summary>
    public static readonly TimeSpan RoundTimeout = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly HashSet<int> _granted = []; // the voters that have granted the lease in this round
    private readonly HashSet<int> _refused = [];
    private List<IThreadPoolWorkItem> _running = []; // waits for the current round
    private List<IThreadPoolWorkItem> _next = [];
    private volatile Phase _phase;
    private long _round;
    private long _list; // the number of the list of voters when the round began
    private TimeSpan _since; // when the phase began
    private bool _isFailing; // the last round got no majority, so no request waits for this one

    private enum Phase
    {
        Idle,
        Due, // a round is about to start
        Running,
    }

    /// <summary>Sends the number of a round to all voters, and returns how many it could be sent to.</summary>
    public Func<long, int> Ask { get; set; } = static _ => 0;

    /// <summary>Calls <see cref="Begin"/> soon. The later, the more requests share the round.</summary>
    public Action BeginSoon { get; set; } = static () => { };

    /// <summary>Whether the voters must be asked: not if this node is a majority by itself.</summary>
    public bool IsNeeded => isOn && lease.End != TimeSpan.MaxValue;

    /// <summary>
    /// Whether a majority of voters has granted this node its lease since this call. Completes soon; false if too few answer.
    /// </summary>
    public ValueTask<bool> ConfirmAsync()
    {
        if (!IsNeeded)
        {
            return new(true);
        }

        var request = new Waiting();
        return TryAwait(request) ? new(request.Task) : new(false);
    }

    /// <summary>Runs work once a majority of voters has granted this node its lease since this call, or the round has failed.</summary>
    /// <returns>False if the last round has failed: the work is then neither queued nor run.</returns>
    public bool TryAwait(IConfirmedWork work)
    {
        bool waits, isFirst;
        lock (_gate)
        {
            (waits, isFirst) = (!_isFailing, _phase == Phase.Idle);
            if (waits)
            {
                _next.Add(work);
            }

            if (isFirst)
            {
                Enter(Phase.Due);
            }
        }

        if (isFirst)
        {
            BeginSoon();
        }

        return waits;
    }

    /// <summary>Starts a round, if one is due. It covers all work that is waiting at this point.</summary>
    public void Begin()
    {
        long round;
        lock (_gate)
        {
            if (_phase != Phase.Due)
            {
                return;
            }

            (_running, _next) = (_next, new(_next.Count)); // about as many will come meanwhile
            round = BeginLocked();
        }

        Send(round);
    }

    /// <summary>Called when a voter has answered.</summary>
    /// <param name="voter">Its index.</param>
    /// <param name="round">The number of the round that it was asked in.</param>
    /// <param name="isGranted">Whether it grants the lease.</param>
    /// <returns>The work that waited for this answer, to be run in this order, each on a thread that it may block; null for none.</returns>
    public List<IThreadPoolWorkItem>? OnAnswer(int voter, long round, bool isGranted)
    {
        lock (_gate)
        {
            if (round != _round || _phase != Phase.Running)
            {
                return null;
            }

            (isGranted ? _granted : _refused).Add(voter);
            if (_list == voters.List.Number)
            {
                return lease.IsMajority(_granted) ? ConfirmLocked()
                    : voters.Count - _refused.Count < voters.Majority ? FailLocked()
                    : null;
            }

            round = BeginLocked(); // the list has changed: those that answered may no longer be voters
        }

        Send(round);
        return null;
    }

    /// <summary>Ends a round that was not answered in time. Called at least ten times a second while requests wait.</summary>
    public void EndOverdue(TimeSpan now)
    {
        if (_phase == Phase.Idle)
        {
            return;
        }

        List<IThreadPoolWorkItem> ended;
        lock (_gate)
        {
            if (_phase == Phase.Idle || now - _since < RoundTimeout)
            {
                return;
            }

            ended = FailLocked();
        }

        foreach (var work in ended)
        {
            WorkPool.Queue(work, preferLocal: false);
        }
    }

    private void Enter(Phase phase) => (_phase, _since) = (phase, clock.Monotonic());

    private long BeginLocked()
    {
        _granted.Clear();
        _refused.Clear();
        _list = voters.List.Number;
        Enter(Phase.Running);
        return ++_round;
    }

    private List<IThreadPoolWorkItem> ConfirmLocked()
    {
        var ended = _running;
        foreach (var work in ended)
        {
            ((IConfirmedWork)work).IsConfirmed = true;
        }

        _running = [];
        _isFailing = false;
        Enter(Phase.Idle);
        if (_next.Count > 0)
        {
            Enter(Phase.Due);
            ended.Insert(0, new NextRound(this)); // deferred, so that the next reads of this work and its callers can share the round
        }

        return ended;
    }

    /// <summary>Fails the current round and the next one, whose requests would only wait as long again.</summary>
    private List<IThreadPoolWorkItem> FailLocked()
    {
        List<IThreadPoolWorkItem> ended = [.. _running, .. _next];
        (_running, _next) = ([], []);
        _isFailing = true;
        Enter(Phase.Idle);
        return ended;
    }

    private void Send(long round)
    {
        if (!lease.IsMajority(others: Ask(round)))
        {
            EndOverdue(TimeSpan.MaxValue);
        }
    }

    private sealed class NextRound(ReadConfirmations confirmations) : IThreadPoolWorkItem
    {
        public void Execute() => confirmations.BeginSoon();
    }

    /// <summary>A request that waits for a round in an asynchronous method.</summary>
    private sealed class Waiting : TaskCompletionSource<bool>, IConfirmedWork
    {
        public bool IsConfirmed { get; set; }

        public void Execute() => TrySetResult(IsConfirmed);
    }
}

/// <summary>Work that needs to know whether this node may answer from memory.</summary>
internal interface IConfirmedWork : IThreadPoolWorkItem
{
    /// <summary>Set before it runs: whether a majority of voters has granted the lease since it began to wait.</summary>
    bool IsConfirmed { set; }
}
