using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// Gives a key turns to process its mailbox, between the turns of its callers. All notifications that arrive before a turn begins share it.
/// Thread-safe.
/// </summary>
internal sealed class MailboxTurns(DurableKey key, ServedKey served, TimeProvider clock)
{
    /// <summary>The payload of such a turn. Compared by reference: no payload from the network can equal it.</summary>
    public static ReadOnlyMemory<byte> Turn { get; } = KeyCalls.Mail.ToArray();

    private readonly Lock _gate = new();
    private MailboxTurn? _next; // it waits for its turn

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

            _next = turn = new MailboxTurn(this, clock);
        }

        served.Accept(new IncomingRequest(0, turn, key.Service, key.Key, Turn, clock.Monotonic() + MailRules.TurnTimeout));
        return turn.End;
    }

    /// <summary>Called when the turn begins: later notifications need another.</summary>
    public void Begin()
    {
        lock (_gate)
        {
            _next?.Begin();
            _next = null;
        }
    }

    /// <summary>Called when a turn has ended, possibly without having begun.</summary>
    private void OnEnded(MailboxTurn turn)
    {
        lock (_gate)
        {
            _next = _next == turn ? null : _next;
        }
    }

    /// <summary>One mailbox turn; the reply sink of its request.</summary>
    private sealed class MailboxTurn(MailboxTurns turns, TimeProvider clock) : IReplySink
    {
        private readonly TaskCompletionSource<AttemptReply> _end = new(); // continuations run inline: they only forward the answer
        private long _began = -1; // monotonic time

        public Task<AttemptReply> End => _end.Task;

        /// <summary>It waits for its turn as long as that takes. From then on its time is limited.</summary>
        public TimeSpan? WaitsUntil =>
            (Volatile.Read(ref _began) is >= 0 and var began ? new TimeSpan(began) : clock.Monotonic()) + MailRules.TurnTimeout;

        public void Begin() => Volatile.Write(ref _began, clock.Monotonic().Ticks);

        public void Reply(ulong id, in AttemptReply answer)
        {
            turns.OnEnded(this);
            _end.TrySetResult(answer);
        }
    }
}
