using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Runs the background work of a stored key in mailbox turns: its messages, its due reminders and its expiry.</summary>
/// <remarks>Most keys never have background work, so the parts that do it are created on first use.</remarks>
internal sealed class MailboxProcessor(IMailboxScope context, MailboxFactory factory) : IKeyMailbox
{
    /// <summary>A turn has nothing left to do when a step for reminders and a step for messages have both found no work.</summary>
    private const int IdleStepsToFinish = 2;

    private MailboxTurns? _turns; // any thread may create it
    private MailProcessors? _processors; // created by the first turn; turns never overlap
    private int _remindersInRow; // since the last step for messages

    /// <summary>Whether the key waits for a turn, or for its place among the suspects. Thread-safe.</summary>
    public bool IsWaiting => Volatile.Read(ref _turns) is { HasTurn: true } || _processors is { SuspectGate.IsWaiting: true };

    /// <inheritdoc cref="MessageProcessor.HasPendingRetry"/>
    public bool HasPendingRetry => _processors is { Messages.HasPendingRetry: true };

    private MailboxTurns Turns => Volatile.Read(ref _turns) ?? CreateTurns();

    /// <summary>
    /// Whether messages may be taken before a turn. Under strict order, a failed message may block the batch, so such a key takes messages
    /// only in its turn.
    /// </summary>
    private bool MayTakeAhead => context.Served.Definition.MessageOrder != MessageOrder.Strict;

    /// <inheritdoc cref="Services.IKeyHandler.TryReserveTake"/>
    /// <remarks>A key that uses tables may have to wait for a connection, so its messages are not taken before its turn.</remarks>
    public MailboxTake? TryReserveTake()
    {
        var canStart = MayTakeAhead && !context.UsesTables && !IsWaiting && context.Served.IsIdle && context.Served.IsHere
            && context.RunsMail && !context.IsPaused;
        return canStart && context.Loaded is { } loaded
            ? Turns.TryReserve(loaded.Version.Claim, _processors?.Messages.Limit ?? MailboxBatch.FirstLimit)
            : null;
    }

    /// <summary>Schedules a mailbox turn without waiting for it. Thread-safe.</summary>
    public void RequestTurn() => _ = Turns.RequestAsync();

    /// <summary>Handles <see cref="KeyCalls.Mail"/>: schedules a mailbox turn, and replies when that turn has ended. Thread-safe.</summary>
    public async ValueTask<Reply> HandleNotificationAsync(Request request, CancellationToken cancellationToken)
    {
        if (request.Payload.Span.SequenceEqual(KeyCalls.Admit.Span))
        {
            Turns.Notices.RequestAdmission(context.Key);
            return Reply.Empty;
        }

        var turn = Turns.RequestAsync();
        if (Turns.IsDelayed)
        {
            return Reply.With(KeyCalls.Delayed); // waiting would occupy a place in the service's queue
        }

        var result = await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        return result.Outcome switch
        {
            Outcome.Replied => Reply.With(result.Payload),
            Outcome.Rejected => Reply.Rejected(result.Reason, result.Detail ?? "", result.RetryAfter),
            Outcome.Unreachable => StoreReplies.Moved,
            _ => Reply.Unknown(result.Reason, result.Detail ?? ""),
        };
    }

    /// <summary>Runs background work until none is left, or until the key's callers have waited long enough.</summary>
    public async ValueTask<Reply> RunTurnAsync(Request request, CancellationToken cancellationToken)
    {
        Turns.OnTurnStarted();
        Turns.Lease?.Enter();
        var processors = _processors ??= factory.CreateProcessors(context, Turns);
        var turn = new RunningTurn(request, context.Served.Definition, context.Clock, context.Stopping, cancellationToken);
        try
        {
            if (!Turns.Ahead.HasBatch && context.Served.IsHeldElsewhere)
            {
                return Reply.Empty; // the sweep finds the remaining work when that replica has finished
            }

            if (!context.Served.TryHold())
            {
                return StoreReplies.Moved;
            }

            var foundWork = false;
            var idleSteps = 0;

            // Reminder steps repeat while they find work, and also run the messages that precede a reminder. Message steps run the rest.
            for (var isReminderStep = true; idleSteps < IdleStepsToFinish;)
            {
                if (turn.IsStopping)
                {
                    return StoreReplies.Moved;
                }

                if (!context.RunsMail)
                {
                    return Reply.Empty; // another cluster on the same store runs this work, and its sweep finds it
                }

                if (context.IsPaused)
                {
                    await processors.Messages.HandBackAsync().ConfigureAwait(false);
                    return Reply.Empty;
                }

                if (context.Served.HasYielded && foundWork) // the commit has shown that no other replica has the key yet
                {
                    await processors.Messages.HandBackAsync().ConfigureAwait(false);
                    return StoreReplies.Moved;
                }

                // A batch that was taken ahead is marked as started, so it must not wait for another turn.
                if (turn.IsTimeUp && !Turns.Ahead.HasBatch)
                {
                    if (!turn.HasEmptiedMailbox || context.LastKnown?.Column.NextDue <= context.Clock.GetUtcNow())
                    {
                        RequestTurn();
                    }

                    break;
                }

                using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
                var firstBatch = MayTakeAhead && !foundWork && context.LastKnown is null
                    ? Turns.Ahead.Offer(processors.Messages.Limit)
                    : null;
                var (loaded, rejection) = await context.LoadAsync(request, deadline, firstBatch).ConfigureAwait(false);
                if (loaded is null)
                {
                    return rejection;
                }

                var result = isReminderStep
                    ? await RunReminderStepAsync(processors, loaded, turn, deadline).ConfigureAwait(false)
                    : await RunMessageStepAsync(processors, loaded, turn, deadline).ConfigureAwait(false);
                await context.AbandonParticipantsAsync().ConfigureAwait(false);
                if (result is null)
                {
                    idleSteps++;
                    isReminderStep = !isReminderStep;
                    continue;
                }

                if (result.Value.Outcome is not (CommitOutcome.Committed or CommitOutcome.Refused))
                {
                    return StoreReplies.FromCommit(result.Value, Reply.Empty);
                }

                foundWork = true;
                isReminderStep = true;
                idleSteps = 0;
            }

            if (!foundWork) // the node that woke the key may have seen a newer version of it in the store
            {
                using var deadline = new StoreDeadline(context.Clock, BackgroundTimeouts.Load, context.Stopping);
                await context.RefreshAsync(deadline.OrStopped).ConfigureAwait(false);
            }

            return Reply.Empty;
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return context.HandleStoreFailure(exception);
        }
        catch (IncompatibleStateException exception)
        {
            return await HandleUnreadableKeyAsync(processors.Messages, exception).ConfigureAwait(false);
        }
        finally
        {
            Turns.Ahead.Expire();
        }
    }

    /// <inheritdoc cref="Services.IKeyHandler.ReleaseJobAsync"/>
    public Task ReleaseJobAsync() => _processors?.Messages.ReleaseJobAsync() ?? Task.CompletedTask;

    /// <summary>Hands unprocessed messages back to the store. Called after the key's last turn.</summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _turns) is { Ahead.IsPending: true })
        {
            _processors ??= factory.CreateProcessors(context, Turns);
        }

        return _processors?.Messages.StopAsync(cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>
    /// Records the failure of an abandoned message or reminder, and hands the other messages back. The key's next activation would
    /// otherwise take them for the suspects of a crash.
    /// </summary>
    public async Task AbandonAsync()
    {
        using var deadline = new StoreDeadline(context.Clock, BackgroundTimeouts.Commit, context.Stopping);
        try
        {
            // The store does not check the claim when it records an attempt, and the key may have moved since the method began.
            if (Volatile.Read(ref _turns) is not { } turns || context.LastKnown is not { } loaded
                || !await context.IsStoredAsync(loaded, deadline.Token).ConfigureAwait(false))
            {
                return;
            }

            if (_processors is { } processors)
            {
                await processors.Reminders.FailAbandonedAsync().ConfigureAwait(false);
                await processors.Messages.FailAbandonedAsync().ConfigureAwait(false);
            }

            await StopAsync(deadline.Token).ConfigureAwait(false);
            turns.Notices.TryAdd(context.Key, isNewMessage: true);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            context.ReportStoreNotReached(exception.Message);
        }
        finally
        {
            _processors?.SuspectGate.Exit();
        }
    }

    /// <summary>Runs the first due reminder, the messages that precede it, or the key's expiry. Returns null if nothing has run.</summary>
    /// <remarks>The take and the reminder are one step. Otherwise a slow take could use up every turn before the reminder starts.</remarks>
    private async ValueTask<CommitResult?> RunReminderStepAsync(
        MailProcessors processors, LoadedState loaded, RunningTurn turn, StoreDeadline deadline)
    {
        var (messages, reminders, _) = processors;
        if (reminders.FindDueTime(loaded) is not { } due)
        {
            return await ExpireAsync(loaded, deadline).ConfigureAwait(false);
        }

        if (await messages.TakeAsync(loaded, turn, deadline).ConfigureAwait(false) is not { } batch)
        {
            return new(CommitOutcome.Committed);
        }

        turn.HasEmptiedMailbox = batch.Count == 0;
        var count = MailOrder.CountBefore(batch, due, context.Clock.GetUtcNow(), _remindersInRow);
        if (count > 0 && !await messages.IsHeldUpAsync(deadline).ConfigureAwait(false))
        {
            _remindersInRow = 0;
            return await messages.ProcessAsync(batch, count, loaded, turn, deadline).ConfigureAwait(false);
        }

        if (context.IsPaused) // the pause began during the load or the take, and the turn must still hand the batch back
        {
            return new(CommitOutcome.Committed);
        }

        _remindersInRow = batch.Count == 0 ? 1 : _remindersInRow + 1;
        var result = await reminders.ProcessNextAsync(loaded, turn).ConfigureAwait(false);
        if (result is { Outcome: CommitOutcome.Committed })
        {
            messages.LastReminderDue = due;
        }

        return result;
    }

    private Task<CommitResult?> RunMessageStepAsync(MailProcessors processors, LoadedState loaded, RunningTurn turn, StoreDeadline deadline)
    {
        _remindersInRow = 0;
        return processors.Messages.ProcessBatchAsync(loaded, turn, deadline);
    }

    /// <summary>Deletes the key if it has expired, or moves its expiry. Returns null if there is nothing to do.</summary>
    private async Task<CommitResult?> ExpireAsync(LoadedState loaded, StoreDeadline deadline)
    {
        var changes = await context.CheckExpiryAsync(loaded, deadline).ConfigureAwait(false);
        if (changes is null)
        {
            return null;
        }

        // A refused commit counts as no work. Otherwise this turn would retry it without a pause.
        var result = await context.CommitAsync(loaded, changes, CommitOutcome.Unavailable).ConfigureAwait(false);
        Turns.Ahead.Expire(); // the commit may have used up the turn's time limit
        return result.Outcome == CommitOutcome.Refused ? null : result;
    }

    /// <summary>
    /// Postpones the reminders of an unreadable key, and records a failure for its waiting messages, because none of its methods can run.
    /// </summary>
    private async Task<Reply> HandleUnreadableKeyAsync(MessageProcessor messages, IncompatibleStateException cause)
    {
        var key = context.Key;
        context.Log.Of($"{key.Service} unreadable").KeyUnreadable(key.Service, key.Key, cause.Message);
        using var deadline = new StoreDeadline(context.Clock, BackgroundTimeouts.Commit, context.Stopping);
        try
        {
            await context.PauseUnreadableAsync(context.Clock.GetUtcNow(), MailRules.VersionPause, deadline.OrStopped)
                .ConfigureAwait(false);
            await messages.FailWaitingAsync(cause.Message, deadline).ConfigureAwait(false);
            return cause.ToReply();
        }
        catch (StoreUnavailableException exception)
        {
            return context.HandleStoreFailure(exception);
        }
    }

    private MailboxTurns CreateTurns()
    {
        var created = factory.CreateTurns(context);
        return Interlocked.CompareExchange(ref _turns, created, null) ?? created;
    }
}
