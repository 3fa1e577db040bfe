using Mesh.Storage;

namespace Mesh.Background;

/// <summary>One key's access to the node's places for running suspects. Only the key's mailbox turn may enter and exit.</summary>
/// <param name="suspects">The node's calls that may have crashed a process.</param>
/// <param name="requestTurn">Schedules a mailbox turn, and completes when that turn has ended.</param>
/// <param name="clock">Limits the wait for that turn.</param>
/// <param name="resumption">How the key continues after it has waited in the queue.</param>
/// <param name="stopping">Canceled when the key must move to another node.</param>
internal sealed class SuspectGate(
    Suspects suspects, Func<Task> requestTurn, TimeProvider clock, TaskCreationOptions resumption, CancellationToken stopping)
{
    /// <summary>The maximum wait for a turn. If a key gets no turn within this time, the next key is invited.</summary>
    private static readonly TimeSpan MaxTurnWait = TimeSpan.FromSeconds(1);

    /// <summary>The maximum time for which the node keeps its permission to run suspects for a key that waits for its turn.</summary>
    private static readonly TimeSpan MaxExpectedTime = TimeSpan.FromMinutes(10);

    private volatile Ticket? _ticket; // from the time at which the key is queued until it uses its invitation
    private LinkedListNode<SuspectRun>? _entered; // null unless the key has a place

    /// <summary>Whether the key waits in the node's queue. Thread-safe.</summary>
    public bool IsWaiting => _ticket is { Invitation.Task.IsCompleted: false };

    /// <summary>Takes a place; <see cref="Exit"/> must follow. Without a place, returns false, and the key gets a turn later.</summary>
    public bool TryEnter(MailStep step)
    {
        if (IsWaiting)
        {
            return false;
        }

        var used = _ticket;
        _ticket = null;
        _entered = suspects.TryBegin(step, wasInvited: used is not null);
        var hasEntered = _entered is not null;
        used?.EndInvitation();
        used?.EndExpectation();
        if (!hasEntered)
        {
            _ = WaitAsync(step);
        }

        return hasEntered;
    }

    /// <inheritdoc cref="SuspectPace.Announce"/>
    public void Announce(string suspect, DurableKey key) => suspects.Pace.Announce(suspect, key.Key, key.Service);

    /// <summary>Releases the key's place, if it has one. An abandoned turn and the code that abandons it may both call this.</summary>
    public void Exit()
    {
        if (Interlocked.Exchange(ref _entered, null) is { } run)
        {
            suspects.End(run);
        }
    }

    private async Task WaitAsync(MailStep step)
    {
        var ticket = new Ticket(suspects, step, new(resumption));
        _ticket = ticket;
        using (stopping.UnsafeRegister(_ => ticket.Invitation.TrySetCanceled(stopping), null))
        {
            suspects.Enqueue(step, ticket.Invitation);
            await ticket.Invitation.Task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!stopping.IsCancellationRequested)
        {
            ticket.BeginExpectation();
            var turn = requestTurn();
            await turn.WaitAsync(MaxTurnWait, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ticket.EndInvitation();
            await turn.WaitAsync(MaxExpectedTime, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ticket.EndExpectation();
        }

        ticket.EndInvitation();
    }

    private sealed class Ticket(Suspects suspects, MailStep step, TaskCompletionSource invitation)
    {
        private int _hasEnded;
        private int _isExpected;

        public TaskCompletionSource Invitation => invitation;

        public void BeginExpectation()
        {
            suspects.Expect(step, 1);
            Volatile.Write(ref _isExpected, 1);
        }

        /// <summary>Called when the key has tried to begin, and when its turn has ended. Only the first call counts.</summary>
        public void EndExpectation() => suspects.Expect(step, -Interlocked.Exchange(ref _isExpected, 0));

        /// <summary>Ends the invitation. The key's turn and the time limit both call this method, and only the first call counts.</summary>
        public void EndInvitation()
        {
            if (invitation.Task.IsCompletedSuccessfully && Interlocked.Exchange(ref _hasEnded, 1) == 0)
            {
                suspects.EndInvitation(step);
            }
        }
    }
}
