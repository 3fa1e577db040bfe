using System.Runtime.ExceptionServices;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// Runs every commit of a stored key: renews the expiry, builds the commit, checks the receivers' mailboxes, stores the commit, and then
/// notifies the receivers and runs the callbacks.
/// </summary>
/// <remarks>This is a struct, so that an active key needs no object for it.</remarks>
internal readonly struct KeyCommitter<TState>(
    DurableKeyContext<TState> context, MessageReceivers receivers, FailingReminders failingReminders)
    where TState : class, new()
{
    /// <summary>Commits the changes of one call or of several calls, with their replies.</summary>
    public Task<CommitResult> CommitCallsAsync(
        LoadedState<TState> before, KeyChanges<TState> changes, ReadOnlySpan<StoredReply> replies, StoreDeadline deadline,
        out ExceptionDispatchInfo? failure)
    {
        failure = TryBuild(before, changes, replies, out var commit);
        return failure is null ? StoreAsync(before, changes, commit, isBackground: false, deadline) : RefuseAsync(failure);
    }

    /// <summary>Commits the changes of messages, a reminder or an expiry. No caller waits for them, so no reply is stored.</summary>
    /// <param name="before">The state from which the changes began.</param>
    /// <param name="changes">The changes.</param>
    /// <param name="outcomeIfMailboxFull">The outcome if the changes send a message to another key whose mailbox is full.</param>
    /// <param name="nextBatch">See <see cref="KeyCommit.NextBatch"/>.</param>
    public async Task<CommitResult> CommitBackgroundAsync(
        LoadedState<TState> before, KeyChanges<TState> changes, CommitOutcome outcomeIfMailboxFull, TakeOffer? nextBatch = null)
    {
        if (TryBuild(before, changes, replies: [], out var commit) is { } failure)
        {
            return await RefuseAsync(failure).ConfigureAwait(false);
        }

        commit = nextBatch is null ? commit : commit with { NextBatch = nextBatch };
        using var deadline = context.CreateDeadline(BackgroundTimeouts.Commit);
        var result = await StoreAsync(before, changes, commit, isBackground: true, deadline).ConfigureAwait(false);
        if (!result.IsMailboxFull || outcomeIfMailboxFull == CommitOutcome.Refused)
        {
            return result;
        }

        context.Log.Of($"{context.Key.Service} held up").MessagesHeldUp(context.Key.Service, context.Key.Key, result.Detail!);
        return result with { Outcome = outcomeIfMailboxFull };
    }

    /// <summary>Returns whether the key's messages must keep waiting, because the mailbox of a key that they send to is full.</summary>
    public async Task<bool> IsHeldUpAsync(IEnumerable<DurableKey> keys, StoreDeadline deadline)
    {
        var own = context.Key;
        var otherKeys = keys.Where(receiver => receiver != own);
        var limitError = await receivers.Limits.ValidateAsync(context.Store, otherKeys, MailboxLimits.ForMail, deadline.Token)
            .ConfigureAwait(false);
        if (limitError is not null)
        {
            context.Log.Of($"{context.Key.Service} held up").MessagesHeldUp(context.Key.Service, context.Key.Key, limitError);
        }

        return limitError is not null;
    }

    private ExceptionDispatchInfo? TryBuild(
        LoadedState<TState> before, KeyChanges<TState> changes, ReadOnlySpan<StoredReply> replies, out KeyCommit commit)
    {
        try
        {
            context.Expirer.Renew(before, changes);
            commit = before.CreateCommit(changes, replies.IsEmpty ? null : replies[0]);
            commit = replies.Length > 1 ? commit with { MoreReplies = [.. replies[1..]] } : commit;
            commit = commit.Sent.Count > 0 ? commit with { ReserveReceiver = receivers.Local.TryReserveTake } : commit;
            return null;
        }
        catch (Exception exception) // immutable state is first serialized here, and its converters may throw anything
        {
            commit = null!;
            return ExceptionDispatchInfo.Capture(exception);
        }
    }

    private async Task<CommitResult> RefuseAsync(ExceptionDispatchInfo failure)
    {
        await context.AbandonParticipantsAsync().ConfigureAwait(false);
        return new(CommitOutcome.Refused, failure.SourceException.ReadMessage());
    }

    private async Task<CommitResult> StoreAsync(
        LoadedState<TState> before, KeyChanges<TState> changes, KeyCommit commit, bool isBackground, StoreDeadline deadline)
    {
        var outgoing = changes.GetOutgoing();
        if (outgoing.Count > 0 && await CheckMailboxesAsync(changes, outgoing, isBackground, deadline).ConfigureAwait(false)
            is { IsMailboxFull: true } refusal)
        {
            return refusal;
        }

        if (context.CommitGate is not null && !await context.CommitGate.BeginCommitAsync(deadline.Token).ConfigureAwait(false))
        {
            return new(CommitOutcome.Unavailable, $"Timed out while {context.Key} was waiting for methods that read its collections.");
        }

        CommitResult result;
        try
        {
            result = changes.HasParticipants
                ? await StoreWithParticipantsAsync(before, changes, commit, deadline.Token).ConfigureAwait(false)
                : await context.StoredKey.CommitAsync(before, changes, commit, !isBackground, deadline.Token).ConfigureAwait(false);
        }
        finally
        {
            context.CommitGate?.EndCommit();
        }

        if (result.Outcome == CommitOutcome.InDoubt)
        {
            changes.OnUnknownOutcome();
        }
        else if (result.Outcome == CommitOutcome.Committed)
        {
            _ = receivers.Notices.Add(outgoing, result.WokenKeys);
            OnCommitted(before, changes);
        }

        return result;
    }

    /// <summary>Returns a refusal if a receiver's mailbox is full, and otherwise the default value.</summary>
    private async Task<CommitResult> CheckMailboxesAsync(
        KeyChanges<TState> changes, IReadOnlyList<OutgoingMessage> outgoing, bool isBackground, StoreDeadline deadline)
    {
        // Background work can exceed the limit of its own mailbox, because this commit may be what empties that mailbox.
        var own = context.Key;
        var keys = MailboxLimits.SelectReceivers(outgoing).Where(receiver => !isBackground || receiver != own);
        var limit = isBackground ? MailboxLimits.ForMail : MailboxLimits.ForCalls;
        var error = context.StoredKey.SharesPooler && changes.HasParticipants
            ? receivers.Limits.ValidateWithoutWaiting(context.Store, keys, limit)
            : await receivers.Limits.ValidateAsync(context.Store, keys, limit, deadline.Token).ConfigureAwait(false);
        if (error is null)
        {
            return default;
        }

        await context.AbandonParticipantsAsync().ConfigureAwait(false);
        return new(CommitOutcome.Refused, error) { IsMailboxFull = true };
    }

    /// <summary>
    /// Stores a commit that has participants. The commit is not brief, because participants may run the application's code when it has
    /// ended.
    /// </summary>
    private Task<CommitResult> StoreWithParticipantsAsync(
        LoadedState<TState> before, KeyChanges<TState> changes, KeyCommit commit, CancellationToken cancellationToken)
    {
        var key = context.StoredKey;
        return context.Participants!.CommitAsync(
            changes, commit, joined => key.CommitAsync(before, changes, joined, isBrief: false, cancellationToken), cancellationToken);
    }

    private void OnCommitted(LoadedState<TState> before, KeyChanges<TState> changes)
    {
        changes.OnCommitted();
        if (changes.Reminders != before.Reminders)
        {
            failingReminders.Update(context.Key, changes.Reminders, context.LongestTimeout);
        }
    }
}
