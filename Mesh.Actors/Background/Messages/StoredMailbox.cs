using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>The mailbox of one key in the store: takes messages from it, and records their attempts. Not thread-safe.</summary>
/// <remarks>A message leaves the mailbox only through a commit of the key (<see cref="KeyChanges.Consume"/>).</remarks>
/// <param name="store">The node's store.</param>
/// <param name="key">The key.</param>
/// <param name="served">Provides the settings of the key's service.</param>
/// <param name="clock">The clock of the deadlines.</param>
/// <param name="log">The node's log.</param>
/// <param name="stopping">Cancelled when the key must move to another node.</param>
internal sealed class StoredMailbox(
    StoreConnection store, DurableKey key, ServedKey served, TimeProvider clock, ThrottledLog log, CancellationToken stopping)
{
    private readonly TakenMessages _taken = new();
    private int _standAsideChanges = served.StandAsideChanges; // at the last take
    private bool _tookAsStandIn;
    private bool _wasBlocked; // under strict order: a failed message blocked the mailbox at the last check

    /// <inheritdoc cref="MailboxTurns.Ahead"/>
    public required TakeAhead? Ahead { private get; init; }

    /// <summary>Set for a worker, which has one message, and writes through its lease.</summary>
    public JobLease? Lease { private get; init; }

    public required LeaseClock LeaseClock { private get; init; }

    public required JobCounts JobCounts { private get; init; }

    public RetryJitter Jitter { private get; init; }

    public required RetryCounts Counts { private get; init; }

    /// <inheritdoc cref="IKeyRequests.Class"/>
    public required ServiceClass? Class { private get; init; }

    /// <inheritdoc cref="KeySettings.StoresExceptions"/>
    public required bool StoresExceptions { private get; init; }

    /// <summary>The maximum number of messages that the next take returns.</summary>
    public int Limit { get; private set; } = MailboxBatch.FirstLimit;

    public bool HasStrictOrder => served.Definition.MessageOrder == MessageOrder.Strict;

    /// <summary>
    /// Takes the messages that are ready. Under strict order, takes none while a failed message awaits a retry, is parked, or still runs
    /// after it was abandoned.
    /// </summary>
    /// <param name="claim">The key's claim; null if the key is not loaded. Another owner may have run a batch of an earlier claim.</param>
    /// <param name="deadline">Limits the wait.</param>
    public async ValueTask<IReadOnlyList<WorkRow>> TakeAsync(long? claim, StoreDeadline deadline)
    {
        ForgetIfServedElsewhere();
        (_standAsideChanges, _tookAsStandIn) = (served.StandAsideChanges, served.IsStandIn && !stopping.IsCancellationRequested);
        var batch = await CollectAheadAsync(() => deadline.OrStopped).ConfigureAwait(false);
        if (batch is { MayRun: true } taken && taken.Claim == claim && taken.Limit == Limit)
        {
            return taken.Messages;
        }

        if (served.IsMailboxHeld) // the hold in the store can expire during an outage
        {
            return [];
        }

        return await (HasStrictOrder ? TakeInOrderAsync(deadline) : TakeBatchAsync(deadline)).ConfigureAwait(false);
    }

    /// <summary>Returns the retry limits of a message. A reminder that was converted in order to be parked keeps its limit.</summary>
    public MailRetries GetRetries(WorkRow message)
    {
        if (message.Call is { IsRouted: true }) // a route does not repeat a failed method, and a retry would run after the sender's later messages
        {
            return MailRetries.ForMessages(served.Definition) with { MaxAttempts = 1 };
        }

        var retries = served.Definition.ReminderAttempts is not null && message.ReminderCallName is not null
            ? MailRetries.ForReminders(served.Definition)
            : MailRetries.ForMessages(served.Definition);
        return retries.With(Class?.FindOptions(message.Method));
    }

    /// <summary>Returns the final failure of a message whose next step is the service's failure handler; null for any other message.</summary>
    public FinalFailure? FindFinalFailure(WorkRow message, MessageTries tries) =>
        HasHandler(message) && FailureRules.IsHandlerDue(tries, GetRetries(message))
            && message.Error is not { SkipsHandler: true } // a reminder whose access was denied
            ? FailureRules.Describe(message, tries, GetRetries(message), clock.GetUtcNow())
            : null;

    /// <inheritdoc cref="TakenMessages.Track"/>
    public MessageTries Track(WorkRow message) => _taken.Track(message, Ahead?.HasMarked(message) == true);

    /// <summary>Called when a commit has removed messages from the mailbox.</summary>
    public void OnConsumed(IReadOnlyList<MessageName> messages, bool isSlow)
    {
        foreach (var message in messages)
        {
            _taken.Remove(message);
        }

        Limit = MailboxBatch.GetNextLimit(Limit, messages.Count, isSlow);
    }

    /// <summary>Stores and logs the result of an attempt that does not remove its message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="result">How the attempt has ended.</param>
    /// <param name="decline">Set if this node leaves a job that it cannot run to other nodes.</param>
    public async Task<RowChange> RecordAsync(WorkRow message, AttemptResult result, JobDecline? decline = null)
    {
        var (change, update) = await DecideAsync(message, result, decline).ConfigureAwait(false);
        await ReturnAsync(message.Name, update).ConfigureAwait(false);
        Count(message, change);
        return change;
    }

    /// <summary>Records the failure of an abandoned message. Under strict order, its retry waits until its method has returned.</summary>
    /// <remarks>A job stays running until then, because the attempts of one ID never overlap.</remarks>
    public async Task RecordAbandonedAsync(WorkRow message)
    {
        var (change, update) = await DecideAsync(message, AttemptResult.Fail(DeliveryFailure.Abandoned), decline: null).ConfigureAwait(false);
        Count(message, change);
        if (message.Kind != WorkKind.Job && !(HasStrictOrder && update.Due is not null))
        {
            await ReturnAsync(message.Name, update).ConfigureAwait(false);
            return;
        }

        if (message.Kind == WorkKind.Job)
        {
            log.Of($"{key.Service} {message.Method}").JobAwaitsAbandonedAttempt(key.Key, key.Service);
        }

        var failures = (_taken.Find(message.Name) ?? message.Tries).Failures; // the running attempt counts when it has ended
        _taken.Remove(message.Name);
        var hold = new MailboxHold(isHeld => UpdateAsync(message.Name, isHeld ? Hold() : update, isUrgent: false), clock);
        await hold.RenewAsync().ConfigureAwait(false);
        served.AddHold(hold);

        RowUpdate Hold() => message.Kind == WorkKind.Job
            ? update with { State = WorkState.Running, Failures = failures, Due = null, LeaseUntil = JobLease.GetEnd(LeaseClock.Now) }
            : update with { Due = new[] { update.Due, JobLease.GetEnd(clock.GetUtcNow()) }.Max() };
    }

    /// <summary>Removes the mark of a running job's start, and gives it a lease that outlasts this process. Thread-safe.</summary>
    public Task UnmarkAsync(MessageName job, MessageTries before)
    {
        var update = before.ToUpdate(WorkState.Queued, due: null) with { LeaseUntil = JobLease.GetEnd(LeaseClock.Now) };
        return store.Store.UpdateAsync(key, job, update, isUrgent: false, CancellationToken.None);
    }

    /// <summary>Returns a message to the mailbox, or parks it.</summary>
    /// <remarks>If the write fails, the message stays tracked, so that this node does not mistake its own mark for a crash.</remarks>
    public async Task ReturnAsync(MessageName message, RowUpdate update)
    {
        await UpdateAsync(message, update, isUrgent: false).ConfigureAwait(false);
        _taken.Remove(message);
    }

    /// <summary>Records that a suspect starts, so that a crash of this process counts against it.</summary>
    public Task RecordSuspectStartAsync(MessageName message, MessageTries before, bool isAlone)
    {
        _taken.OnTriesStored(message, before with { UnknownEnds = before.UnknownEnds + 1 });
        return UpdateAsync(message, RowRules.Return(before, clock.GetUtcNow()) with { State = WorkState.Running }, isUrgent: isAlone);
    }

    /// <summary>Clears the suspicion of a message whose method has ended, unless the message's outcome is already stored.</summary>
    /// <remarks>This write is urgent: until it is stored, any crash counts against the message.</remarks>
    public async Task RecordSuspectEndAsync(MessageName message)
    {
        if (_taken.Find(message) is { } tries)
        {
            var wasHandler = tries.UnknownEnds >= MailRules.CrashLimit; // a handler that ends proves nothing about the message's method
            var update = RowRules.Return(wasHandler ? tries : tries with { UnknownEnds = 0 }, clock.GetUtcNow());
            await UpdateAsync(message, update, isUrgent: true).ConfigureAwait(false);
            _taken.Remove(message);
        }
    }

    /// <summary>Releases unprocessed messages, so that the key's next owner does not count them as crashes.</summary>
    public async Task ReleaseTakenAsync(bool includesTakeAhead, CancellationToken cancellationToken)
    {
        try
        {
            if (includesTakeAhead)
            {
                await CollectAheadAsync(() => cancellationToken).ConfigureAwait(false);
            }

            ForgetIfServedElsewhere();
            foreach (var (message, tries) in _taken.Unfinished)
            {
                await store.Store.UpdateAsync(key, message, RowRules.Return(tries, clock.GetUtcNow()), isUrgent: false, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        catch (StoreUnavailableException)
        {
            // The next owner treats the remaining messages as suspects.
        }
    }

    /// <summary>Returns the messages that cannot run here for now, so that they do not become the suspects of a crash.</summary>
    /// <exception cref="StoreUnavailableException">The remaining messages stay tracked.</exception>
    public async Task HandBackAsync()
    {
        using var deadline = new StoreDeadline(clock, BackgroundTimeouts.Load, stopping);
        await CollectAheadAsync(() => deadline.OrStopped).ConfigureAwait(false);
        foreach (var (message, tries) in _taken.Unfinished.ToArray())
        {
            await ReturnAsync(message, RowRules.Return(tries, clock.GetUtcNow())).ConfigureAwait(false);
        }
    }

    /// <summary>Another replica may have postponed or parked the taken messages since, and releasing them would undo that.</summary>
    private void ForgetIfServedElsewhere()
    {
        if (served.StandAsideChanges != _standAsideChanges || (_tookAsStandIn && served.HasYielded))
        {
            _taken.Clear();
        }
    }

    private async ValueTask<TakenBatch?> CollectAheadAsync(Func<CancellationToken> getToken)
    {
        var batch = Ahead is null ? null : await Ahead.CollectAsync(getToken).ConfigureAwait(false);
        foreach (var message in batch?.Messages ?? [])
        {
            Track(message);
        }

        return batch;
    }

    private bool HasHandler(WorkRow message) => Class is { HandlesFailures: true } && Class.FindCalledMethod(message.Method) is { IsSystem: false };

    /// <summary>Decides what follows from an attempt, and logs that.</summary>
    private async Task<(RowChange Change, RowUpdate Update)> DecideAsync(WorkRow message, AttemptResult result, JobDecline? decline)
    {
        if (decline is not null)
        {
            result = AttemptResult.Fail(result.Failure!.Value with { NeedsOtherVersion = true }); // uses no attempt
        }

        var before = _taken.Find(message.Name) ?? message.Tries;
        var final = result.Failure is null ? null : FindFinalFailure(message, before);
        var facts = new AttemptFacts(key, before, GetRetries(message), clock.GetUtcNow())
        {
            Jitter = Jitter,
            PostponedSince = message.Error?.PostponedSince,
            HasHandler = HasHandler(message),
            RunsHandler = final is not null,
            IsRouted = message.Call is { IsRouted: true },
            VersionPause = decline is null ? MailRules.VersionPause : TimeSpan.Zero,
        };
        var change = RowRules.Decide(result, facts);
        var update = change.Tries.ToUpdate(RowRules.GetState(change, message, facts.Now), change.Due);
        if (result.Failure is not { } failure)
        {
            return (change, update);
        }

        var outcomeLog = message.Kind == WorkKind.Job
            ? await CanceledAttempts.ChooseLogAsync(store.Store, message, failure, log, clock).ConfigureAwait(false)
            : log;
        RowChangeLog.Write(outcomeLog, message, failure, facts, change);
        var error = CreateError(message, failure, facts, change, final);
        return (change, error is null ? update : update with { Error = WorkRow.WriteError(error with { DeclinedBy = decline?.Nodes }) });
    }

    private void Count(WorkRow message, in RowChange change)
    {
        if (change.Action == RowAction.Postpone)
        {
            Counts.AddPostponed(key.Service);
        }
        else if (change.Parks && message.Kind == WorkKind.Job)
        {
            JobCounts.Add(key.Service, MeshJobState.Failed);
        }
    }

    /// <summary>Returns the error that the row gets; null if the row keeps the error that it has.</summary>
    private StoredFailure? CreateError(WorkRow message, in DeliveryFailure failure, in AttemptFacts facts, in RowChange change, FinalFailure? final)
    {
        var (earlier, crashes) = (message.Error, facts.Before.UnknownEnds);
        if (change.Action == RowAction.RetryHandler || (failure.Kind == FailureKind.NoAttemptsLeft && earlier is not null))
        {
            return null;
        }

        var error = failure.ToStored(facts.Now, StoresExceptions);
        return change.Action == RowAction.ParkAfterHandler
            ? final!.Error.WithHandlerFailure(error)
            : error.After(earlier, hasUnknownEnd: crashes > 0) with
            {
                AllFailures = change.Tries.IsForbidden ? earlier?.AllFailures ?? 0 : message.FailuresBeforeRetry + change.Tries.Failures,
                PostponedSince = change.PostponedSince,
                SentIds = failure.SentIds ?? earlier?.SentIds,
            };
    }

    private async Task<IReadOnlyList<WorkRow>> TakeBatchAsync(StoreDeadline deadline)
    {
        var read = new MailboxRead(key, Limit, SkipsJobs: served.Background.Workers is { IsEnabled: true });
        return WorkRow.From(key, await store.Store.TakeAsync(read, deadline.OrStopped).ConfigureAwait(false));
    }

    private async Task<IReadOnlyList<WorkRow>> TakeInOrderAsync(StoreDeadline deadline)
    {
        // Read the time first. A failed message that becomes due after the take is missing from the result, and must still block.
        var now = clock.GetUtcNow();
        if (_wasBlocked && await IsBlockedAsync(now, deadline).ConfigureAwait(false))
        {
            return [];
        }

        var messages = await TakeBatchAsync(deadline).ConfigureAwait(false);
        foreach (var message in messages)
        {
            Track(message); // the store counts a taken message as started, even if it does not run
        }

        // Check after the take, because the key's previous owner may record a failure at any moment.
        return messages.Count > 0 && await IsBlockedAsync(now, deadline).ConfigureAwait(false)
            ? []
            : messages;
    }

    private async Task<bool> IsBlockedAsync(DateTimeOffset now, StoreDeadline deadline)
    {
        var blockingMessage = await store.Store.FindPostponedAsync(key, now, deadline.OrStopped).ConfigureAwait(false);
        if (blockingMessage is not null && !_wasBlocked)
        {
            log.Of(key.Service).MailboxBlocked(key.Service, key.Key, blockingMessage.Value);
        }

        _wasBlocked = blockingMessage is not null;
        return _wasBlocked;
    }

    private async Task UpdateAsync(MessageName message, RowUpdate update, bool isUrgent)
    {
        if (Lease is not null)
        {
            await Lease.ReleaseAsync(update).ConfigureAwait(false);
            return;
        }

        using var deadline = new StoreDeadline(clock, BackgroundTimeouts.Commit, stopping);
        await store.Store.UpdateAsync(key, message, update, isUrgent, deadline.Token).ConfigureAwait(false);
    }
}
