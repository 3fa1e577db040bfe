using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>
/// Schedules the turns in which a key processes its mailbox, between the requests of its callers. All notifications that arrive before a
/// turn starts share that turn. Thread-safe.
/// </summary>
/// <remarks>A turn needs one of the service's <see cref="BackgroundSlots"/>. A key holds or waits for one slot at a time.</remarks>
internal sealed class MailboxTurns(DurableKey key, ServedKey served, TimeProvider clock, ThrottledLog log)
{
    /// <summary>A turn that has run for this long is not expected to end soon.</summary>
    private static readonly TimeSpan SlowTurn = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private MailboxTurn? _current; // holds the key's slot, or waits for it
    private MailboxTurn? _next; // has not begun; either _current, or the turn after it

    /// <summary>Whether the next turn waits for a slot, or behind a slow turn. A notifier should not wait for such a turn.</summary>
    public bool IsDelayed => Volatile.Read(ref _current) is { IsDelayed: true };

    /// <summary>Whether a turn is waiting or running.</summary>
    public bool HasTurn => Volatile.Read(ref _current) is not null;

    /// <summary>The budget in which a turn needs a place after it has acquired its slot; null if the service uses no tables.</summary>
    public ConnectionBudget? Budget { get; init; }

    /// <summary>The key's take that follows a claim or a commit. Its batch expires when a turn ends.</summary>
    public required TakeAhead Ahead { get; init; }

    /// <summary>Notifies the key's owner if a reserved turn fails, because the sender has sent no notification.</summary>
    public required MailNotices Notices { get; init; }

    /// <summary>The running turn's use of the budget; null if the service uses no tables.</summary>
    public ConnectionLease? Lease => Volatile.Read(ref _current)?.Place?.Lease;

    /// <summary>The longest time that a method of the key may take.</summary>
    public required TimeSpan MethodTimeout { private get; init; }

    private TimeSpan Now => clock.Monotonic();

    private TimeSpan Timeout => MailRules.GetTurnTimeout(MethodTimeout);

    /// <summary>Requests a mailbox turn. The task completes when the turn has ended, or with a rejection if it cannot run.</summary>
    public Task<AttemptReply> RequestAsync()
    {
        MailboxTurn turn;
        lock (_gate)
        {
            if (_next is { } waiting)
            {
                return waiting.End;
            }

            _next = turn = new MailboxTurn(this);
            if (_current is not null)
            {
                return turn.End;
            }

            _current = turn;
        }

        if (TryAcquireSlot(turn))
        {
            turn.Execute();
        }

        return turn.End;
    }

    /// <summary>
    /// Reserves a turn and its slot for a take that follows a sender's commit; returns null if that turn would have to wait.
    /// </summary>
    /// <remarks>No notification shares a reserved turn, because the take may have run before that message was stored.</remarks>
    public MailboxTake? TryReserve(long claim, int limit)
    {
        MailboxTurn turn;
        lock (_gate)
        {
            if (_current is not null || !served.Background.TryReserve())
            {
                return null;
            }

            _current = turn = new MailboxTurn(this) { IsReserved = true };
        }

        var take = Ahead.TryBeginIfIdle(claim, limit, hasMessages => EndReservation(turn, hasMessages));
        if (take is null)
        {
            EndReservation(turn, hasMessages: false);
        }

        return take;
    }

    /// <summary>Called when a turn starts. Later notifications need another turn.</summary>
    public void OnTurnStarted()
    {
        lock (_gate)
        {
            if (_next == _current)
            {
                _next?.Begin();
                _next = null;
            }
            else if (_current is { IsReserved: true })
            {
                _current.Begin();
            }
        }
    }

    private void EndReservation(MailboxTurn turn, bool hasMessages)
    {
        if (hasMessages)
        {
            served.Schedule(turn); // this is the store's thread
        }
        else
        {
            OnReplied(turn, AttemptReply.Replied(ReadOnlyMemory<byte>.Empty));
        }
    }

    /// <summary>Returns whether the turn has a slot. Otherwise the turn either waits for a slot or has been refused.</summary>
    private bool TryAcquireSlot(MailboxTurn turn)
    {
        var entry = served.Background.Acquire(turn);
        if (entry == Entry.Begins)
        {
            return true;
        }

        turn.OnQueued();
        log.Of(key.Service).BackgroundLimitReached(key.Service, served.Background.Limit);
        if (entry == Entry.Full)
        {
            OnEnded(turn, AttemptReply.Replied(KeyCalls.Delayed));
        }

        return false;
    }

    /// <summary>Returns whether the turn has its place in the budget. Otherwise the turn is executed again when it gets one.</summary>
    private bool TryAcquireConnection(MailboxTurn turn)
    {
        if (Budget is null || turn.HasAskedForConnection)
        {
            return true;
        }

        turn.HasAskedForConnection = true;
        if (Budget.TryAcquire(key.Service, turn.Schedule))
        {
            return true;
        }

        turn.OnQueued();
        if (Budget.KnowsPool)
        {
            log.Of($"{key.Service} connections").ConnectionBudgetReached(key.Service, Budget.Count.Limit);
        }

        return false;
    }

    private BudgetPlace? HoldPlace() => Budget is null ? null : new(Budget, key.Service, clock, Timeout);

    private void Schedule(MailboxTurn turn) => served.Schedule(turn);

    private void Submit(MailboxTurn turn) => served.Accept(
        new IncomingRequest(0, turn, key.Service, key.Key, KeyCalls.Mail, Now + Timeout) { InternalKind = RequestKind.MailboxTurn });

    /// <summary>Called when a turn that had a slot has ended, possibly without having begun.</summary>
    private void OnReplied(MailboxTurn turn, in AttemptReply answer)
    {
        Ahead.Expire();
        turn.Place?.Dispose();
        served.Background.Release();
        OnEnded(turn, answer);
        if (turn.IsReserved && answer.Outcome != Outcome.Replied)
        {
            Notices.TryAdd(key, isNewMessage: true);
        }
    }

    private void OnEnded(MailboxTurn turn, in AttemptReply answer)
    {
        MailboxTurn? next;
        lock (_gate)
        {
            _current = _next = next = _next == turn ? null : _next;
        }

        if (next is not null && TryAcquireSlot(next))
        {
            served.Schedule(next); // this may be any component's thread
        }

        turn.Complete(answer);
        served.StopIfFinished();
    }

    /// <summary>One mailbox turn. It receives the reply to the turn's request.</summary>
    private sealed class MailboxTurn(MailboxTurns turns) : IReplySink, IThreadPoolWorkItem
    {
        private const long NotBegun = -1;

        private readonly TaskCompletionSource<AttemptReply> _end = new(); // continuations run inline: they only forward the answer
        private long _began = NotBegun; // monotonic time
        private volatile bool _wasQueued;
        private int _isAnswered;

        public Task<AttemptReply> End => _end.Task;

        public BudgetPlace? Place { get; private set; }

        public bool IsReserved { get; init; }

        public bool HasAskedForConnection { get; set; }

        public bool IsDelayed => Began is { } began ? turns.Now - began >= SlowTurn : _wasQueued;

        /// <summary>The turn's deadline. A turn waits in the key's queue without a limit. Its timeout begins when it starts.</summary>
        public TimeSpan? WaitsUntil => (Began ?? turns.Now) + turns.Timeout;

        private TimeSpan? Began => Volatile.Read(ref _began) is not NotBegun and var ticks ? new TimeSpan(ticks) : null;

        public void OnQueued() => _wasQueued = true;

        /// <summary>Enters the key's queue. Called once the turn has a slot.</summary>
        public void Execute()
        {
            if (turns.TryAcquireConnection(this))
            {
                Place = turns.HoldPlace();
                turns.Submit(this);
            }
        }

        public void Schedule() => turns.Schedule(this);

        public void Begin() => Volatile.Write(ref _began, turns.Now.Ticks);

        public void Complete(in AttemptReply answer) => _end.TrySetResult(answer);

        public void Reply(ulong id, in AttemptReply answer)
        {
            if (Interlocked.Exchange(ref _isAnswered, 1) == 0)
            {
                turns.OnReplied(this, answer);
            }
        }
    }
}
