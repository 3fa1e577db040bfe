using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// Gives a key turns to process its mailbox, between the turns of its callers. All notifications that arrive before a turn begins share it.
/// Thread-safe.
/// </summary>
/// <remarks>A turn needs one of the service's <see cref="BackgroundSlots"/>. A key holds or waits for one slot at a time.</remarks>
internal sealed class MailboxTurns(DurableKey key, ServedKey served, NodeStore store)
{
    /// <summary>A turn that has run for this long is not expected to end soon.</summary>
    private static readonly TimeSpan SlowTurn = TimeSpan.FromSeconds(1);

    /// <summary>The payload of such a turn. Compared by reference: no payload from the network can equal it.</summary>
    public static ReadOnlyMemory<byte> Turn { get; } = KeyCalls.Mail.ToArray();

    private readonly Lock _gate = new();
    private MailboxTurn? _current; // holds the key's slot, or waits for it
    private MailboxTurn? _next; // has not begun; either _current, or the turn after it

    /// <summary>Whether the next turn waits for a slot, or behind a slow turn. Then nobody should wait for it.</summary>
    public bool IsDelayed => Volatile.Read(ref _current) is { IsDelayed: true };

    private TimeSpan Now => store.Clock.Monotonic();

    private TimeSpan Timeout => MailRules.GetTurnTimeout(served.Definition.BackgroundTimeout);

    /// <summary>Whether a request is such a turn.</summary>
    public static bool IsTurn(ReadOnlySpan<byte> payload) => payload == Turn.Span;

    /// <summary>Requests a mailbox turn. Completes when that has ended, with a refusal if it can't run.</summary>
    public Task<AttemptReply> AskAsync()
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

    /// <summary>Called when the turn begins: later notifications need another.</summary>
    public void Begin()
    {
        lock (_gate)
        {
            if (_next == _current)
            {
                _next?.Begin();
                _next = null;
            }
        }
    }

    /// <summary>Returns whether the turn has a slot. Otherwise it is scheduled when it gets one, or it has been refused.</summary>
    private bool TryAcquireSlot(MailboxTurn turn)
    {
        var entry = served.Background.Acquire(turn);
        if (entry == Entry.Begins)
        {
            return true;
        }

        turn.OnQueued();
        store.Log.Of(key.Service).BackgroundLimitReached(key.Service, served.Background.Limit);
        if (entry == Entry.Full)
        {
            OnEnded(turn, AttemptReply.Replied(KeyCalls.Delayed));
        }

        return false;
    }

    private void Submit(MailboxTurn turn) => served.Accept(new IncomingRequest(0, turn, key.Service, key.Key, Turn, Now + Timeout));

    /// <summary>Called when a turn that had a slot has ended, possibly without having begun.</summary>
    private void OnReplied(MailboxTurn turn, in AttemptReply answer)
    {
        served.Background.Release();
        OnEnded(turn, answer);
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
    }

    /// <summary>One mailbox turn; the reply sink of its request.</summary>
    private sealed class MailboxTurn(MailboxTurns turns) : IReplySink, IThreadPoolWorkItem
    {
        private const long NotBegun = -1;

        private readonly TaskCompletionSource<AttemptReply> _end = new(); // continuations run inline: they only forward the answer
        private long _began = NotBegun; // monotonic time
        private volatile bool _wasQueued;
        private int _isAnswered;

        public Task<AttemptReply> End => _end.Task;

        public bool IsDelayed => Began is { } began ? turns.Now - began >= SlowTurn : _wasQueued;

        /// <summary>It waits for its turn as long as that takes. From then on its time is limited.</summary>
        public TimeSpan? WaitsUntil => (Began ?? turns.Now) + turns.Timeout;

        private TimeSpan? Began => Volatile.Read(ref _began) is not NotBegun and var ticks ? new TimeSpan(ticks) : null;

        public void OnQueued() => _wasQueued = true;

        /// <summary>Enters the key's queue. Called once the turn has a slot.</summary>
        public void Execute() => turns.Submit(this);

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
