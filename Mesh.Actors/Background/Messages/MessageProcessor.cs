using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>
/// Runs the messages of a stored key, including the events that it subscribes to. Several messages share one commit. A message that fails
/// contributes nothing to that commit, and is retried later. Only the key's mailbox turn may use this object.
/// </summary>
internal sealed class MessageProcessor(
    IMailboxScope context,
    SuspectGate suspectGate,
    StoredMailbox mailbox,
    TakeAhead ahead,
    MessageCall calls,
    JobDelivery jobs,
    BatchCheck check,
    ParkGrace parkGrace,
    ServiceVersions versions)
{
    // After the store has refused a shared commit, each message up to this sequence number gets its own commit, to find the cause.
    private long _commitSeparatelyUpTo = long.MinValue;
    private MessageName? _suspect; // the suspect that the current batch has run
    private RetryState? _retry;
    private volatile RunningMessage? _running; // stays set if its method is abandoned

    /// <inheritdoc cref="StoredMailbox.Limit"/>
    public int Limit => mailbox.Limit;

    /// <summary>The due time of the last reminder that has run since the key was activated; null if none has run.</summary>
    public DateTimeOffset? LastReminderDue { get; set; }

    /// <summary>Whether only this object knows how the next turn must continue with a message.</summary>
    public bool HasPendingRetry => _retry is not null;

    private DurableKey Key => context.Key;

    /// <summary>Runs a batch of messages and commits it. Returns null if no message is ready, or if a suspect has to wait.</summary>
    public async Task<CommitResult?> ProcessBatchAsync(LoadedState loaded, RunningTurn turn, StoreDeadline deadline)
    {
        if (turn.HasEmptiedMailbox)
        {
            return null;
        }

        return await TakeAsync(loaded, turn, deadline).ConfigureAwait(false) is { } messages
            ? await ProcessAsync(messages, messages.Count, loaded, turn, deadline).ConfigureAwait(false)
            : new(CommitOutcome.Committed);
    }

    /// <summary>Takes the next batch. The messages stay in the mailbox until a commit consumes them.</summary>
    /// <returns>Null if an admission has changed the mailbox, so that the key must take again.</returns>
    public async ValueTask<IReadOnlyList<WorkRow>?> TakeAsync(LoadedState loaded, RunningTurn turn, StoreDeadline deadline)
    {
        if (ahead.HasBatch)
        {
            turn.BeginBatchTakenAhead();
        }

        var messages = await mailbox.TakeAsync(loaded.Version.Claim, deadline).ConfigureAwait(false);

        // The store has counted a start for each message, including those that this batch does not reach.
        foreach (var message in messages)
        {
            mailbox.Track(message);
        }

        if (await check.MayRunAsync(context, mailbox, messages, deadline).ConfigureAwait(false))
        {
            return messages;
        }

        turn.HasEmptiedMailbox = false;
        return null;
    }

    /// <summary>Returns whether the messages wait for a full mailbox of another key, which can last indefinitely.</summary>
    public async ValueTask<bool> IsHeldUpAsync(StoreDeadline deadline) =>
        _retry is { Receivers.Count: > 0 } retry && await context.IsHeldUpAsync(retry.Receivers, deadline).ConfigureAwait(false);

    /// <summary>Runs and commits at most the first <paramref name="count"/> messages of the batch that was just taken.</summary>
    public async Task<CommitResult?> ProcessAsync(
        IReadOnlyList<WorkRow> messages, int count, LoadedState loaded, RunningTurn turn, StoreDeadline deadline)
    {
        if (_retry is not null && await CheckRetryAsync(messages, deadline).ConfigureAwait(false) is { } delayed)
        {
            return delayed;
        }

        try
        {
            var result = await RunAndCommitAsync(messages, count, loaded, turn).ConfigureAwait(false);
            if (_suspect is { } suspect)
            {
                await mailbox.RecordSuspectEndAsync(suspect).ConfigureAwait(false);
            }

            return result;
        }
        finally
        {
            _suspect = null;
            suspectGate.Exit();
            check.OnEnded(messages);
        }
    }

    /// <summary>Records a failure for each ready message without running it. Under strict order, only the first message fails.</summary>
    public async Task FailWaitingAsync(string detail, StoreDeadline deadline)
    {
        var messages = await mailbox.TakeAsync(claim: null, deadline).ConfigureAwait(false);
        foreach (var message in mailbox.HasStrictOrder ? messages.Take(1) : messages)
        {
            var failure = new DeliveryFailure(detail, NeedsOtherVersion: versions.HasNewerVersion(Key.Service)) { SkipsHandler = true };
            await mailbox.RecordAsync(message, AttemptResult.Fail(failure)).ConfigureAwait(false);
        }
    }

    /// <summary>Counts a failure if the abandoned method belongs to a message.</summary>
    public Task FailAbandonedAsync() => _running is { } running ? mailbox.RecordAbandonedAsync(running.Message) : Task.CompletedTask;

    /// <inheritdoc cref="Services.IKeyHandler.ReleaseJobAsync"/>
    public Task ReleaseJobAsync() =>
        _running is { IsJob: true } running ? mailbox.UnmarkAsync(running.Message.Name, running.Before) : Task.CompletedTask;

    /// <inheritdoc cref="StoredMailbox.ReleaseTakenAsync"/>
    public Task StopAsync(CancellationToken cancellationToken) =>
        mailbox.ReleaseTakenAsync(context.Safeguards.IsOn(Safeguard.ReleasePrefetchedMessages), cancellationToken);

    /// <inheritdoc cref="StoredMailbox.HandBackAsync"/>
    public Task HandBackAsync() => mailbox.HandBackAsync();

    /// <summary>Handles the pending retry of the previous batch. Returns null if the messages may run.</summary>
    private async Task<CommitResult?> CheckRetryAsync(IReadOnlyList<WorkRow> messages, StoreDeadline deadline)
    {
        var retry = _retry!;
        _retry = null;
        if (messages.FirstOrDefault(message => message.Name == retry.Message) is not { } remaining)
        {
            return null;
        }

        if (retry.Counts)
        {
            var failure = DeliveryFailure.FromCommit(retry.Result);
            await RecordAsync(remaining, AttemptResult.Fail(failure)).ConfigureAwait(false);
            return new(CommitOutcome.Refused, failure.Detail);
        }

        if (context.Clock.Monotonic() < retry.ResumesAt
            || await context.IsHeldUpAsync(retry.Receivers, deadline).ConfigureAwait(false))
        {
            _retry = retry;
            return new(CommitOutcome.Unavailable, retry.Result.Detail);
        }

        return null;
    }

    private async Task<CommitResult?> RunAndCommitAsync(
        IReadOnlyList<WorkRow> messages, int count, LoadedState loaded, RunningTurn turn)
    {
        var startedAt = context.Clock.Monotonic();
        var outage = OutageCheck.Begin(context);
        var changes = context.BeginChanges(loaded);
        var failed = new List<FailedAttempt>(0);
        if (!await TryRunBatchAsync(messages.Take(count), changes, failed, turn).ConfigureAwait(false))
        {
            return null;
        }

        var isSlow = context.UsesTables || context.Clock.Monotonic() - startedAt >= MailRules.TurnTime;

        // As after a failed commit, the messages stay in the mailbox, and the attempt does not count.
        if (changes.Entries?.Failure is { } readFailure)
        {
            await RefreshAsync().ConfigureAwait(false);
            return readFailure.IsStale
                ? new(CommitOutcome.ClaimLost, readFailure.Message)
                : Pause(messages[0].Name, MailRules.OutagePause, readFailure.Message);
        }

        // A message that uses tables is alone in its batch.
        if (failed is [{ Result.Failure: { HasLostTransaction: true } lost } attempt] && await outage.HasOccurredAsync().ConfigureAwait(false))
        {
            return Pause(attempt.Message.Name, MailRules.OutagePause, lost.Detail);
        }

        // A full mailbox of a receiver is not a failure of these messages. They wait, and keep their order.
        var outgoing = changes.GetOutgoing();
        var hasRunAll = messages.Count > 0 && changes.Consumed.Count == messages.Count;
        var hasMore = !MailboxBatch.IsComplete(messages.Count, messages.Sum(static message => (long)message.Bytes), mailbox.Limit)
            || outgoing.Any(message => message.To == Key); // a key that sends to itself continues in this turn
        var nextBatch = hasRunAll && hasMore ? OfferNextBatch(turn, messages.Count, isSlow) : null;
        var result = changes.DiffersFrom(loaded)
            ? await context.CommitAsync(loaded, changes, CommitOutcome.Unavailable, nextBatch).ConfigureAwait(false)
            : new(CommitOutcome.Committed);
        if (result.Outcome != CommitOutcome.Committed)
        {
            ahead.Expire(); // the next batch would repeat this one
        }

        if (result.Outcome == CommitOutcome.Committed)
        {
            turn.HasEmptiedMailbox = hasRunAll && !hasMore;
            mailbox.OnConsumed(changes.Consumed, isSlow);
        }
        else if (result.Outcome == CommitOutcome.Refused)
        {
            _commitSeparatelyUpTo = changes.Consumed.Select(message => message.Seq).Append(_commitSeparatelyUpTo).Max();
            if (changes.Consumed.Count == 1)
            {
                var refused = messages.First(message => message.Name == changes.Consumed[0]);
                failed.Add(new(refused, AttemptResult.Fail(DeliveryFailure.FromCommit(result))));
            }
        }
        else if (changes.Consumed.Count > 0)
        {
            result = await PlanRetryAsync(changes, outgoing, result, outage).ConfigureAwait(false);
        }

        foreach (var (message, attemptResult) in failed)
        {
            await RecordAsync(message, attemptResult).ConfigureAwait(false);
        }

        if (failed.Count > 0 && context.MayRunOnStaleState) // stale state may be why they have failed, unnoticed by any commit
        {
            await RefreshAsync().ConfigureAwait(false);
        }

        return messages.Count == 0 ? null : result;
    }

    /// <summary>
    /// Offers a take of the next batch. Returns null unless that batch can start right after the commit, without delaying a
    /// caller that waits.
    /// </summary>
    private TakeOffer? OfferNextBatch(RunningTurn turn, int consumed, bool isSlow) =>
        turn.IsTimeUp || turn.IsStopping || _suspect is not null || mailbox.HasStrictOrder
        || context.Served.WaitingCount > 0
            ? null
            : ahead.Offer(MailboxBatch.GetNextLimit(mailbox.Limit, consumed, isSlow));

    private async Task<CommitResult> PlanRetryAsync(
        KeyChanges changes, IReadOnlyList<OutgoingMessage> outgoing, CommitResult result, OutageCheck outage)
    {
        var message = changes.Consumed[0];
        if (!result.HasLostTransaction)
        {
            _retry = new(message, result) { Receivers = [.. MailboxLimits.SelectReceivers(outgoing).Distinct()] };
            return result;
        }

        if (await outage.HasOccurredAsync().ConfigureAwait(false))
        {
            return Pause(message, MailRules.OutagePause, result.Detail);
        }

        // The commit may be in doubt, so the turn continues, and its next take shows whether the message has failed.
        _retry = new(message, result) { Counts = true };
        return new(CommitOutcome.Refused, result.Detail);
    }

    private async Task RecordAsync(WorkRow message, AttemptResult result)
    {
        if (await mailbox.RecordAsync(message, result).ConfigureAwait(false) is { KeyPause: { } pause })
        {
            Pause(message.Name, pause, result.Failure?.Detail);
        }
    }

    private CommitResult Pause(MessageName message, TimeSpan time, string? detail)
    {
        _retry = new(message, new(CommitOutcome.Unavailable, detail)) { ResumesAt = context.Clock.Monotonic() + time };
        return _retry.Result;
    }

    private async Task RefreshAsync()
    {
        using var deadline = new StoreDeadline(context.Clock, BackgroundTimeouts.Load, context.Stopping);
        await context.RefreshAsync(deadline.OrStopped).ConfigureAwait(false);
    }

    /// <summary>
    /// Runs as many messages as may share a commit. Returns false if nothing must be committed: a job was canceled during its
    /// attempt, or a suspect has to wait. The messages behind a suspect wait too, which keeps their order.
    /// </summary>
    private async ValueTask<bool> TryRunBatchAsync(
        IEnumerable<WorkRow> messages, KeyChanges changes, List<FailedAttempt> failed, RunningTurn turn)
    {
        var hasMessages = false;
        foreach (var message in messages)
        {
            var tries = mailbox.Track(message);
            var attempt = PlanAttempt(message, tries);
            var admission = MessageBatchRules.Admit(attempt, DescribeBatch(changes, turn, hasMessages));
            if (admission is BatchAdmission.Hold or BatchAdmission.HoldAndEndBatch)
            {
                var recheckAt = context.Clock.GetUtcNow() + MailRules.HoldRecheckInterval;
                await mailbox.ReturnAsync(message.Name, tries.ToUpdate(WorkState.Retrying, recheckAt)).ConfigureAwait(false);
            }

            if (admission == BatchAdmission.Hold)
            {
                continue;
            }

            if (admission != BatchAdmission.Begin)
            {
                break;
            }

            if (!TryBeginStep(message, attempt))
            {
                return false;
            }

            hasMessages = true;
            var result = await RunAttemptAsync(message, tries, attempt, changes, turn).ConfigureAwait(false);
            if (changes.Entries?.Failure is not null)
            {
                break;
            }

            if (result.End == AttemptEnd.Canceled)
            {
                await mailbox.RecordAsync(message, result).ConfigureAwait(false);
                await RefreshAsync().ConfigureAwait(false);
                return false;
            }

            if (result.RemovesRow)
            {
                changes.Consume(message.Name);
            }
            else if (MessageBatchRules.CountsFailure(attempt, turn.WasInterrupted))
            {
                failed.Add(new(message, result));
            }
            else
            {
                await mailbox.RecordAsync(message, AttemptResult.Interrupted).ConfigureAwait(false);
            }

            if (MessageBatchRules.EndsBatch(attempt, DescribeBatch(changes, turn, hasMessages), hasFailed: !result.RemovesRow))
            {
                break;
            }
        }

        return true;
    }

    private MessageAttempt PlanAttempt(WorkRow message, MessageTries tries)
    {
        var unknownEnds = context.Service.IsTrusted ? 0 : tries.UnknownEnds;
        var final = mailbox.FindFinalFailure(message, tries);
        var step = final is null
            ? MailRules.ChooseStep(tries.Failures, unknownEnds, mailbox.GetRetries(message))
            : MailRules.ChooseHandlerStep(unknownEnds);
        return new(step)
        {
            Final = final,
            IsJob = JobDelivery.IsJob(context, message),
            HasName = message.Label is not null,
            HasRun = tries.Failures > 0 || message.Error is { IsRetryLater: true },
            HasReachedCrashLimit = unknownEnds >= MailRules.CrashLimit,
            WasInRefusedCommit = message.Seq <= _commitSeparatelyUpTo,
        };
    }

    private MessageBatchState DescribeBatch(KeyChanges changes, RunningTurn turn, bool hasMessages) => new()
    {
        HasMessages = hasMessages,
        IsPaused = context.IsPaused,
        HoldsRetries = context.Settings.HoldsReminders,
        HasStrictOrder = mailbox.HasStrictOrder,
        MustCommit = turn.MustCommit,
        WrittenBytes = changes.SentBytes + changes.Collections.Bytes,
        ChangesOwnRows = changes.ChangesOwnRows,
        HasParticipants = changes.HasParticipants || context.UsesTables,
    };

    /// <summary>Takes the step of a message.</summary>
    private async ValueTask<AttemptResult> RunAttemptAsync(
        WorkRow message, MessageTries tries, MessageAttempt attempt, KeyChanges changes, RunningTurn turn)
    {
        if (attempt.IsSuspect)
        {
            await mailbox.RecordSuspectStartAsync(message.Name, tries, isAlone: attempt.Step == MailStep.RunAlone).ConfigureAwait(false);
            _suspect = message.Name;
        }

        if (attempt.Step == MailStep.RunAlone)
        {
            suspectGate.Announce($"the message '{message.Method}' (number {message.Seq})", Key);
        }

        var isRetry = attempt.HasRun || tries.All > 0;
        if (!isRetry && LastReminderDue is { } reminderDue)
        {
            MessageCall.WarnIfOvertaken(context, message, reminderDue);
        }

        if (MessageBatchRules.FindParkReason(attempt) is { } limit)
        {
            return AttemptResult.Fail(limit);
        }

        _running = new(message, tries, attempt.IsJob);
        var result = attempt.IsJob
            ? await jobs.RunAsync(context, new(message, tries, attempt.Final), changes, turn).ConfigureAwait(false)
            : await calls.RunAsync(context, message, changes, turn, attempt.Final).ConfigureAwait(false);
        _running = null;
        return result;
    }

    /// <summary>Returns whether a message may take its step now. Otherwise the key gets another mailbox turn later.</summary>
    private bool TryBeginStep(WorkRow message, in MessageAttempt attempt)
    {
        // The message stays due during its grace period, so the sweep wakes the key again. A reminder that was converted into a message
        // has no grace period, because it was converted only to be parked.
        if (attempt.HasReachedCrashLimit && message.ReminderCallName is null && parkGrace.MayStillRun(Key, message.Name))
        {
            return false;
        }

        if (attempt.IsSuspect && !suspectGate.TryEnter(attempt.Step))
        {
            return false;
        }

        parkGrace.Forget(Key, message.Name);
        return true;
    }

    private readonly record struct FailedAttempt(WorkRow Message, AttemptResult Result);

    private sealed record RunningMessage(WorkRow Message, MessageTries Before, bool IsJob);

    /// <summary>A batch whose methods have run, and whose changes are not known to be stored.</summary>
    /// <param name="Message">A message of the batch. This state ends when that message is gone.</param>
    /// <param name="Result">Why the batch has ended.</param>
    private sealed record RetryState(MessageName Message, CommitResult Result)
    {
        /// <summary>Whether the attempt counts as a failure if the message is still in the mailbox.</summary>
        public bool Counts { get; init; }

        /// <summary>The monotonic time before which the batch does not run again; null for no pause.</summary>
        public TimeSpan? ResumesAt { get; init; }

        /// <summary>The receivers of the batch's messages. The batch does not run again while one of their mailboxes is full.</summary>
        public IReadOnlyList<DurableKey> Receivers { get; init; } = [];
    }
}
