using Mesh.Storage;

namespace Mesh.TypedServices;

/// <content>
/// Mail: reminders that are due, and messages. What a method changes and what it was called for are stored in one commit.
/// </content>
internal sealed partial class DurableKeyHandler<TState>
{
    private const string NotAccepted = "the store does not accept what it changed.";

    /// <summary>Requests a mailbox turn, and waits for it unless it is delayed: waiting would use a place in the service's queue.</summary>
    private async ValueTask<Reply> LookAsync(CancellationToken cancellation)
    {
        var turn = _mailboxTurns.AskAsync();
        if (_mailboxTurns.IsDelayed)
        {
            return Reply.With(KeyCalls.Delayed);
        }

        var answer = await turn.WaitAsync(cancellation).ConfigureAwait(false);
        return answer.Outcome switch
        {
            Outcome.Replied => Reply.With(answer.Payload),
            Outcome.Rejected => Reply.Rejected(answer.Reason, answer.Detail ?? "", answer.RetryAfter),
            Outcome.Unreachable => Moved,
            _ => Reply.Unknown(answer.Reason, answer.Detail ?? ""),
        };
    }

    /// <summary>Runs the mail of the key until there is none, or its callers have waited long enough for their turn.</summary>
    private async ValueTask<Reply> RunMailAsync(Request turn, CancellationToken cancellation)
    {
        _mailboxTurns.Begin();
        var run = new MailRun(turn, served.Definition, store.Clock, stopping, cancellation);
        try
        {
            var (isReminder, isEmpty) = (true, true);
            for (var idle = 0; idle < 2; isReminder = !isReminder) // by turns, so that neither keeps the other waiting
            {
                if (run.IsStopping)
                {
                    return Moved;
                }

                if (!store.Sharing.RunsMail(key.Service))
                {
                    return Reply.Empty; // the sweep of the other cluster finds the mail
                }

                if (run.IsOver)
                {
                    _ = _mailboxTurns.AskAsync();
                    break;
                }

                using var deadline = new StoreDeadline(store.Clock, MailRules.LoadTime, stopping);
                var (loaded, refusal) = await PrepareAsync(turn, deadline).ConfigureAwait(false);
                if (loaded is null)
                {
                    return refusal;
                }

                var result = isReminder
                    ? await RunReminderAsync(loaded, run).ConfigureAwait(false) ?? await ExpireAsync(loaded, deadline).ConfigureAwait(false)
                    : await RunMessagesAsync(loaded, run, deadline).ConfigureAwait(false);
                idle = result is null ? idle + 1 : 0;
                isEmpty &= result is null;
                if (result is { Outcome: not (CommitOutcome.Committed or CommitOutcome.Refused) } failed)
                {
                    return AnswerOf(failed, Reply.Empty);
                }
            }

            if (isEmpty) // the node that woke the key may know more of the key than this node
            {
                using var deadline = new StoreDeadline(store.Clock, MailRules.LoadTime, stopping);
                await _key.RefreshAsync(deadline.OrStopped).ConfigureAwait(false);
            }

            return Reply.Empty;
        }
        catch (Exception fault) when (fault is StoreRefusedException or StoreUnavailableException)
        {
            return AnswerTo(fault);
        }
        catch (IncompatibleStateException fault) // the key can't be loaded, so nothing of it runs
        {
            return await SetAllAsideAsync(fault).ConfigureAwait(false);
        }
    }

    /// <summary>Deletes the key if it has expired; returns null if there is nothing to do.</summary>
    private async Task<CommitResult?> ExpireAsync(LoadedState<TState> loaded, StoreDeadline deadline)
    {
        if (await Expirer.CheckAsync(loaded, deadline).ConfigureAwait(false) is not { } changes)
        {
            return null;
        }

        var result = await CommitMailAsync(loaded, changes, ifFull: CommitOutcome.Unavailable).ConfigureAwait(false);
        return result.Outcome == CommitOutcome.Refused ? null : result; // this turn would try again without a pause
    }

    /// <summary>Stores what mail has changed.</summary>
    /// <param name="before">What it began with.</param>
    /// <param name="changes">What it has changed.</param>
    /// <param name="ifFull">
    /// How it ends if too many messages wait for another key to which it sends. This one may be at work on its own.
    /// </param>
    private async Task<CommitResult> CommitMailAsync(LoadedState<TState> before, KeyChanges<TState> changes, CommitOutcome ifFull)
    {
        KeyCommit commit;
        Expirer.Renew(before, changes);
        try
        {
            commit = before.Commit(changes, reply: null);
        }
        catch (Exception fault) // immutable state is written only here, and its converters may throw anything
        {
            return new(CommitOutcome.Refused, fault.Message);
        }

        using var deadline = new StoreDeadline(store.Clock, MailRules.StoreTime, stopping);
        var toOthers = changes.Sent.Where(message => message.To != key);
        if (await store.Mailboxes.FaultAsync(store.Store, toOthers, MailRules.MailboxLimitForMail, deadline.Token).ConfigureAwait(false)
            is not { } full)
        {
            return await CommitAsync(before, changes, commit, deadline.Token).ConfigureAwait(false);
        }

        if (ifFull == CommitOutcome.Unavailable)
        {
            store.Log.Of($"{key.Service} held up").MessagesHeldUp(key.Service, key.Key, full);
        }

        return new(ifFull, full);
    }
}
