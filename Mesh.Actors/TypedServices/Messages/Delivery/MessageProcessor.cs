using Mesh.Contracts;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>
/// Runs the messages of a stored key, including the events that it subscribes to. Several messages share one commit. A message that fails
/// contributes nothing to that commit, and is retried later. Only the key's mailbox turn may use this object.
/// </summary>
internal sealed class MessageProcessor<TState>(DurableKeyContext<TState> context, SuspectGate suspectGate)
    where TState : class, new()
{
    private readonly StoredMailbox _mailbox =
        new(context.Store.Connection, context.Key, context.Served, context.Store.Clock, context.Store.Log, context.Stopping);

    // After the store has refused a shared commit, each message up to this sequence number gets its own commit, to find the cause.
    private long _commitSeparatelyUpTo = long.MinValue;

    private NodeStore Store => context.Store;

    private DurableKey Key => context.Key;

    /// <summary>Runs a batch of messages and commits it. Returns null if no message is ready, or if a suspect has to wait.</summary>
    public async Task<CommitResult?> ProcessBatchAsync(LoadedState<TState> loaded, RunningTurn turn, StoreDeadline deadline)
    {
        if (turn.HasEmptiedMailbox)
        {
            return null;
        }

        var messages = await _mailbox.TakeAsync(deadline).ConfigureAwait(false);
        var changes = context.BeginChanges(loaded);
        var failed = new List<FailedMessage>(0);
        if (!await TryRunBatchAsync(messages, changes, failed, turn).ConfigureAwait(false))
        {
            return null;
        }

        // As after a failed commit, the messages stay in the mailbox, and the attempt does not count.
        if (changes.Entries?.Failure is { } readFailure)
        {
            using var reload = new StoreDeadline(Store.Clock, MailRules.LoadTime, context.Stopping);
            await context.StoredKey.RefreshAsync(reload.OrStopped).ConfigureAwait(false);
            return new(readFailure.IsStale ? CommitOutcome.ClaimLost : CommitOutcome.Unavailable, readFailure.Message);
        }

        if (failed is [{ Failure: { MustRunAgain: true } rolledBack }]) // such a message is alone in its batch
        {
            return new(CommitOutcome.Unavailable, rolledBack.Detail) { MustRunAgain = true };
        }

        // A full mailbox of a receiver is not a failure of these messages. They wait, and keep their order.
        var result = changes.DiffersFrom(loaded)
            ? await context.CommitBackgroundAsync(loaded, changes, CommitOutcome.Unavailable).ConfigureAwait(false)
            : new(CommitOutcome.Committed);
        if (result.Outcome == CommitOutcome.Committed)
        {
            turn.HasEmptiedMailbox = messages.Count > 0 && changes.Consumed.Count == messages.Count
                && MailboxBatch.IsComplete(messages, _mailbox.Limit)
                && !changes.Sent.Any(message => message.To == Key); // a key that sends to itself continues in this turn
            _mailbox.OnConsumed(changes.Consumed);
        }
        else if (result.Outcome == CommitOutcome.Refused)
        {
            _commitSeparatelyUpTo = changes.Consumed.Select(message => message.Seq).Append(_commitSeparatelyUpTo).Max();
            if (changes.Consumed.Count == 1)
            {
                var refused = messages.First(message => message.Name == changes.Consumed[0]);
                failed.Add(new(refused, DeliveryFailure.FromRefusedCommit(result)));
            }
        }

        foreach (var (message, failure) in failed)
        {
            await _mailbox.RecordFailureAsync(message, _mailbox.Track(message), failure).ConfigureAwait(false);
        }

        if (failed.Count > 0 && !Store.Authority.TrustsLease) // stale state may be why they have failed, unnoticed by any commit
        {
            using var refresh = new StoreDeadline(Store.Clock, MailRules.LoadTime, context.Stopping);
            await context.StoredKey.RefreshAsync(refresh.OrStopped).ConfigureAwait(false);
        }

        return messages.Count == 0 ? null : result;
    }

    /// <summary>Records a failure for each ready message without running it. Under strict order, only the first message fails.</summary>
    public async Task FailWaitingAsync(string detail, StoreDeadline deadline)
    {
        var messages = await _mailbox.TakeAsync(deadline).ConfigureAwait(false);
        foreach (var message in _mailbox.HasStrictOrder ? messages.Take(1) : messages)
        {
            var failure = new DeliveryFailure(detail, NeedsOtherVersion: Store.Versions.HasNewerVersion(Key.Service));
            await _mailbox.RecordFailureAsync(message, message.Tried with { UnknownEnds = 0 }, failure).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="StoredMailbox.ReleaseTakenAsync"/>
    public Task StopAsync(CancellationToken cancellationToken) => _mailbox.ReleaseTakenAsync(cancellationToken);

    /// <summary>
    /// Runs as many messages as may share a commit. Returns false if a suspect has to wait; the messages behind it then wait too, which
    /// keeps their order.
    /// </summary>
    private async ValueTask<bool> TryRunBatchAsync(
        IReadOnlyList<StoredMessage> messages, KeyChanges<TState> changes, List<FailedMessage> failed, RunningTurn turn)
    {
        // Track all messages first. The store has counted a start for each of them, including those that this batch does not reach.
        var tracked = messages.Select(message => (message, _mailbox.Track(message))).ToArray();
        var isBatchEmpty = true;
        foreach (var (message, tries) in tracked)
        {
            var unknownEnds = context.Service.IsTrusted ? 0 : tries.UnknownEnds;
            var step = MailRules.ChooseStep(tries.Failures, unknownEnds, _mailbox.GetRetries(message));
            if (Store.HoldsReminders && tries.Failures > 0)
            {
                var recheckAt = Store.Clock.GetUtcNow() + MailRules.HoldRecheckInterval;
                await _mailbox.ReturnAsync(message.Name, tries, recheckAt).ConfigureAwait(false);
                if (_mailbox.HasStrictOrder)
                {
                    break;
                }

                continue;
            }

            if (!isBatchEmpty && (turn.MustCommit || step != MailStep.Run || changes.SentBytes + changes.Collections.Bytes > MailRules.MaxSentBytes))
            {
                break;
            }

            if (!TryBeginStep(message, tries, step))
            {
                return false;
            }

            isBatchEmpty = false;
            var failure = step switch
            {
                MailStep.Park when tries.UnknownEnds < MailRules.MaxUnknownEnds => DeliveryFailure.NoAttemptsLeft,
                MailStep.Park => DeliveryFailure.CrashedProcesses,
                MailStep.RunAlone => await DeliverSuspectAsync(message, tries, changes, turn).ConfigureAwait(false),
                _ => await DeliverAsync(message, changes, turn).ConfigureAwait(false),
            };
            if (changes.Entries?.Failure is not null)
            {
                break;
            }

            if (failure is null)
            {
                changes.Consume(message.Name);
            }
            else if (step == MailStep.Park || !turn.WasInterrupted)
            {
                failed.Add(new(message, failure.Value));
            }
            else if (step == MailStep.Run) // an interrupted suspect has already been returned
            {
                var due = MailRules.GetImmediateDueTime(Store.Clock.GetUtcNow());
                await _mailbox.ReturnAsync(message.Name, tries, due).ConfigureAwait(false);
            }

            if (step == MailStep.RunAlone || message.Seq <= _commitSeparatelyUpTo || changes.HasParticipants
                || context.Service.Class?.Has(ServiceNeeds.Tables) == true || (failure is not null && _mailbox.HasStrictOrder))
            {
                break;
            }
        }

        return true;
    }

    /// <summary>Returns whether a message may take its step now. Otherwise the key gets another mailbox turn later.</summary>
    private bool TryBeginStep(StoredMessage message, in MessageTries tries, MailStep step)
    {
        if (step == MailStep.RunAlone && !suspectGate.TryEnter())
        {
            return false;
        }

        // The message stays due during its grace period, so the sweep wakes the key again. A reminder that was converted into a message
        // has no grace period, because it was converted only to be parked.
        if (tries.UnknownEnds >= MailRules.MaxUnknownEnds
            && ParkedReminder.FindCallName(message.Body) is null
            && Store.Suspects.MayStillRun(Key, message.Name))
        {
            return false;
        }

        Store.Suspects.Forget(Key, message.Name);
        return true;
    }

    /// <summary>Runs a message that holds the node's slot for suspects, and releases the slot.</summary>
    private async Task<DeliveryFailure?> DeliverSuspectAsync(
        StoredMessage message, MessageTries tries, KeyChanges<TState> changes, RunningTurn turn)
    {
        try
        {
            await _mailbox.RecordSuspectStartAsync(message.Name, tries).ConfigureAwait(false);
            var failure = await DeliverAsync(message, changes, turn).ConfigureAwait(false);

            // Clear the suspicion before the commit, because a crash from here on has another cause. An interrupted attempt proves nothing.
            var triesAfter = failure is not null && turn.WasInterrupted ? tries : tries with { UnknownEnds = 0 };
            await _mailbox.RecordSuspectEndAsync(message.Name, triesAfter).ConfigureAwait(false);
            return failure;
        }
        finally
        {
            suspectGate.Exit();
        }
    }

    /// <summary>Calls a message's method. Returns null if the message is done.</summary>
    private async Task<DeliveryFailure?> DeliverAsync(StoredMessage message, KeyChanges<TState> changes, RunningTurn turn)
    {
        if (StoredCall.Parse(message.Method, message.Body) is not { } stored)
        {
            return DeliveryFailure.UnreadableCall;
        }

        var topic = EventMethod.TopicOf(stored.Method);
        if (topic is not null
            && context.Service.Class?.Contract.FindOn(topic) is null
            && !Store.Topics.Subscribers.IsTaken(topic, Key.Service))
        {
            Store.Log.Of($"{Key.Service} {message.Method}").EventsNotTaken(Key.Service, topic);
            return null; // no version of the service handles the topic, so the event is dropped
        }

        var span = MessageTrace.SenderOf(message.Body) is { } sender ? Spans.OfDelivery(sender, Key.Service, Store.NodeName) : null;
        span?.SetTag(Labels.Topic, Key.Service == TopicKey.Service ? TopicKey.Parse(Key.Key)?.Topic : topic);
        context.IsRunningMethod = true;
        changes.IsRunningOneWayMessage = stored.ReplyTo is null;
        var call = new BackgroundCall(RequestKind.Message, BackgroundCallIds.CreateForMessage(Store.Store, message), stored);
        var answer = changes.RunningAnswer = stored.ReplyTo is { } replyTo ? new(replyTo) : null;
        var failure = await turn.CallAsync(context.Service, changes, call, Store.MaxPayloadBytes).ConfigureAwait(false);
        changes.IsRunningOneWayMessage = false;
        changes.RunningAnswer = null;
        context.IsRunningMethod = false;
        if (failure is null && answer?.CreateMessage(turn.LastReply) is { } reply)
        {
            changes.Send(MessageTrace.AddCurrent([reply]));
        }

        if (span is not null)
        {
            RequestTrace.Finish(span, failure is null ? Outcome.Replied : Outcome.HandlerFailed, Reason.None);
        }

        // If a newer version of the service runs elsewhere, that version probably wrote the state that this version cannot read.
        if (failure is { NeedsOtherVersion: false } && changes.State.Misfit is not null && Store.Versions.HasNewerVersion(Key.Service))
        {
            return failure.Value with { NeedsOtherVersion = true };
        }

        return failure;
    }

    private readonly record struct FailedMessage(StoredMessage Message, DeliveryFailure Failure);
}
