using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>
/// Runs the due reminders of a stored key. One commit records the attempt before the method starts. A second commit stores the method's
/// changes and removes the reminder. Only the key's mailbox turn may use this object.
/// </summary>
internal sealed class ReminderProcessor(IMailboxScope context, SuspectGate suspectGate)
{
    private Attempt? _lastAttempt;
    private (LoadedState State, string Name, StoredReminder Started)? _running; // stays set if its method is abandoned

    public RetryJitter Jitter { private get; init; }

    public required RetryCounts Counts { private get; init; }

    /// <summary>Returns when the first due reminder became due; null if no reminder is due.</summary>
    public DateTimeOffset? FindDueTime(LoadedState loaded) =>
        !context.Settings.HoldsReminders && loaded.Reminders.NextDue is { } due && due <= context.Clock.GetUtcNow() ? due : null;

    /// <summary>Runs or parks the first due reminder. Returns null if no reminder is due, or if the reminder has to wait.</summary>
    public async Task<CommitResult?> ProcessNextAsync(LoadedState loaded, RunningTurn turn)
    {
        if (context.Settings.HoldsReminders
            || loaded.Reminders.DueAt(context.Clock.GetUtcNow()).FirstOrDefault() is not { Name: { } name, Reminder: { } reminder })
        {
            return null;
        }

        var result = await TakeStepAsync(loaded, turn, name, reminder).ConfigureAwait(false);
        if (result is not { Outcome: CommitOutcome.Refused })
        {
            return result;
        }

        // The store refused even the record of the attempt, so the reminder stays due. Leave it to the next sweep, because this turn
        // would retry it without a pause.
        LogFailure(name, reminder, DeliveryFailure.FromCommit(result.Value), MailRules.SweepInterval);
        return null;
    }

    /// <summary>Counts a failure if the abandoned method belongs to a reminder.</summary>
    public Task FailAbandonedAsync() => _running is var (state, name, started)
        ? RecordFailureAsync(state, name, started, DeliveryFailure.Abandoned)
        : Task.CompletedTask;

    private async Task<CommitResult?> TakeStepAsync(LoadedState loaded, RunningTurn turn, string name, StoredReminder reminder)
    {
        if (_lastAttempt is { } last
            && last.Name == name && last.Before.Due == reminder.Due && last.StoredUnknownEnds == reminder.UnknownEnds)
        {
            // This process started the unfinished attempt and is still alive, so a commit failed. That is not a crash.
            if (last.Failure is { } failure)
            {
                return await RecordFailureAsync(loaded, name, reminder, failure).ConfigureAwait(false);
            }

            reminder = reminder with { Tries = last.Before.Tries, UnknownEnds = last.Before.UnknownEnds };
        }

        // Failures are checked when an attempt fails.
        var unknownEnds = context.Service.IsTrusted ? 0 : reminder.UnknownEnds;
        var step = MailRules.ChooseStep(failures: 0, unknownEnds, GetRetries(reminder));
        if (step == MailStep.Park)
        {
            return await ParkAsync(loaded, name, reminder).ConfigureAwait(false);
        }

        if (step == MailStep.Run)
        {
            return await RunAsync(loaded, turn, name, reminder).ConfigureAwait(false);
        }

        if (!suspectGate.TryEnter(step))
        {
            return null;
        }

        try
        {
            if (step == MailStep.RunAlone)
            {
                suspectGate.Announce($"the reminder '{name}'", context.Key);
            }

            return await RunAsync(loaded, turn, name, reminder).ConfigureAwait(false);
        }
        finally
        {
            suspectGate.Exit();
        }
    }

    private async Task<CommitResult?> RunAsync(LoadedState loaded, RunningTurn turn, string name, StoredReminder reminder)
    {
        var makesCalls = context.Service.Class is { MakesCalls: true };
        var id = await BackgroundCallIds.CreateForReminderAsync(context.Store, context.Clock, context.Key, name, reminder, makesCalls)
            .ConfigureAwait(false);
        var started = MailRules.StartAttempt(reminder, context.Clock.GetUtcNow(), GetRetries(reminder));
        _lastAttempt = new(name, reminder, started.UnknownEnds);
        var (current, result) = await ReplaceAsync(loaded, name, started).ConfigureAwait(false);
        if (result.Outcome != CommitOutcome.Committed)
        {
            return result;
        }

        var outage = OutageCheck.Begin(context);
        var changes = context.BeginChanges(current);
        _running = (current, name, started);
        var failure = await CallAsync(turn, changes, name, reminder, id, current.Version.Version).ConfigureAwait(false);
        _running = null;
        if (failure is null)
        {
            result = await CommitAsync(current, changes).ConfigureAwait(false);
            if (result is { Outcome: CommitOutcome.InDoubt, HasLostTransaction: true })
            {
                var counts = !await outage.HasOccurredAsync().ConfigureAwait(false);
                _lastAttempt = _lastAttempt.Value with { Failure = counts ? DeliveryFailure.FromCommit(result) : null };
                return result;
            }

            if (result.Outcome != CommitOutcome.Refused && !result.HasLostTransaction)
            {
                return result;
            }

            failure = DeliveryFailure.FromCommit(result);
        }

        if (turn.WasInterrupted)
        {
            await ReplaceAsync(current, name, reminder).ConfigureAwait(false); // the attempt does not count
            return null;
        }

        if (failure.Value.HasLostTransaction && await outage.HasOccurredAsync().ConfigureAwait(false))
        {
            var paused = reminder with { Next = context.Clock.GetUtcNow() + MailRules.OutagePause };
            await ReplaceAsync(current, name, paused).ConfigureAwait(false);
            return null;
        }

        return await RecordFailureAsync(current, name, started, failure.Value).ConfigureAwait(false);
    }

    /// <summary>Counts a failed attempt, and schedules the next attempt if there is one.</summary>
    private async Task<CommitResult> RecordFailureAsync(LoadedState current, string name, StoredReminder started, DeliveryFailure failure)
    {
        var now = context.Clock.GetUtcNow();
        var retries = GetRetries(started);
        var key = context.Key;
        var hasUnknownEnd = started.UnknownEnds > 1; // one is the attempt that has failed
        var error = failure.ToStored(now, context.Settings.StoresExceptions)
            .After(started.Error, hasUnknownEnd);
        var failed = MailRules.FailAttempt(started, now, retries) with { Error = error };
        DateTimeOffset? since = failure.RetryAfter is null ? null : started.Error?.PostponedSince ?? now;
        var kept = MailRules.LimitError(failed with { Error = error with { PostponedSince = since } }, current.Reminders.Remove(name));
        var facts = new AttemptFacts(key, new(failed.Tries - 1, UnknownEnds: 0), retries, now)
        {
            Jitter = Jitter,
            ReminderName = name,
            PostponedSince = kept.Error is null ? started.Due : since, // without space for its error, a reminder forgets that time
        };
        var change = RowRules.Decide(AttemptResult.Fail(failure), facts);
        if (change.Parks)
        {
            if (await EndRetriesAsync(current, name, failed, failure).ConfigureAwait(false) is { } ended)
            {
                return ended;
            }

            change = RowRules.Decide(AttemptResult.Fail(failure with { NeedsOtherVersion = true }), facts);
        }

        var delay = change.Due!.Value - now;
        if (change.Action == RowAction.Postpone)
        {
            Counts.AddPostponed(key.Service);
            context.Log.Of($"{key.Service} {ReminderCodec.GetMethod(started.Method)} postponed")
                .WorkPostponed(key.Service, key.Key, name, delay, failure.Detail);
        }
        else
        {
            LogFailure(name, started, failure, delay);
        }

        return (await ReplaceAsync(current, name, kept with { Tries = change.Tries.Failures, Next = change.Due }).ConfigureAwait(false)).Result;
    }

    /// <summary>Replaces a reminder with its next occurrence, if it has one, and then calls its method, which may change it again.</summary>
    private async Task<DeliveryFailure?> CallAsync(
        RunningTurn turn, KeyChanges changes, string name, StoredReminder reminder, string requestId, long version)
    {
        if (reminder.ParseCall() is not { } call)
        {
            return DeliveryFailure.UnreadableCall;
        }

        try
        {
            changes.Reminders = reminder.GetNextOccurrence(call, context.Clock.GetUtcNow()) is { } next
                ? changes.Reminders.Set(name, next with { Id = context.Store.NewId(), SetIn = version })
                : changes.Reminders.Remove(name);
        }
        catch (FormatException exception)
        {
            return new(exception.Message);
        }

        var options = context.Service.Class?.FindOptions(call.Method);
        context.BeginBackgroundMethod(RequestKind.Reminder, name, options);
        var occurrence = new BackgroundCall(RequestKind.Reminder, requestId, call, reminder.Due) { Options = options };
        var failure = await turn.CallAsync(context.Service, changes, occurrence, context.Settings.MaxPayloadBytes).ConfigureAwait(false);
        context.EndBackgroundMethod();
        return failure;
    }

    /// <summary>
    /// Ends the retries of a reminder. A recurring reminder skips the occurrence, because parking every occurrence would fill the mailbox.
    /// Returns null if this node cannot evaluate the schedule: the reminder must then stay, so that the schedule is not lost.
    /// </summary>
    private async Task<CommitResult?> EndRetriesAsync(LoadedState loaded, string name, StoredReminder failed, DeliveryFailure failure)
    {
        StoredReminder? next;
        try
        {
            next = failed.ParseCall() is { } call ? failed.GetNextOccurrence(call, context.Clock.GetUtcNow()) : null;
        }
        catch (FormatException)
        {
            return null;
        }

        var key = context.Key;
        var log = context.Log.Of($"{key.Service} {ReminderCodec.GetMethod(failed.Method)} given up");
        if (next is null)
        {
            log.LastReminderAttemptFailed(failure.Exception, key.Service, key.Key, name, failed.Tries, failure.Detail);
            return await ParkAsync(loaded, name, failed).ConfigureAwait(false);
        }

        log.OccurrenceSkipped(failure.Exception, key.Service, key.Key, name, failed.Tries, next.Due, failure.Detail);
        next = next with { Id = context.Store.NewId(), SetIn = loaded.Version.Version };
        return (await ReplaceAsync(loaded, name, next).ConfigureAwait(false)).Result;
    }

    /// <summary>Converts a reminder into a parked message to its key, which operators can list, retry or drop.</summary>
    private Task<CommitResult> ParkAsync(LoadedState loaded, string name, StoredReminder reminder)
    {
        if (context.Service.Class is { HandlesFailures: true })
        {
            var error = reminder.Error ?? DeliveryFailure.CrashedProcesses.ToStored(context.Clock.GetUtcNow());
            reminder = reminder with { Error = error with { ReminderDue = reminder.Due } };
        }

        var changes = context.BeginChanges(loaded);
        changes.Reminders = changes.Reminders.Remove(name);
        changes.Send(ParkedReminder.ToMessage(context.Key, name, reminder));
        return CommitAsync(loaded, changes);
    }

    /// <summary>Replaces the stored reminder that has the name. The returned state is valid only if the commit succeeded.</summary>
    private async Task<(LoadedState After, CommitResult Result)> ReplaceAsync(LoadedState loaded, string name, StoredReminder reminder)
    {
        var changes = context.BeginChanges(loaded);
        changes.Reminders = changes.Reminders.Set(name, reminder);
        var result = await CommitAsync(loaded, changes).ConfigureAwait(false);
        return (loaded.Apply(changes), result);
    }

    /// <summary>
    /// Commits changes. A receiver's full mailbox counts as a failure of the reminder, so the reminder is retried after a pause.
    /// </summary>
    private Task<CommitResult> CommitAsync(LoadedState before, KeyChanges changes) =>
        context.CommitAsync(before, changes, outcomeIfMailboxFull: CommitOutcome.Refused);

    private MailRetries GetRetries(StoredReminder reminder) =>
        MailRetries.ForReminders(context.Served.Definition).With(context.Service.Class?.FindOptions(reminder.Method));

    private void LogFailure(string name, StoredReminder reminder, in DeliveryFailure failure, TimeSpan retryAfter)
    {
        var key = context.Key;
        var method = ReminderCodec.GetMethod(reminder.Method);
        context.Log.Of($"{key.Service} {method}")
            .ReminderFailed(failure.Exception, key.Service, method, key.Key, name, retryAfter, failure.Detail);
    }

    /// <summary>An attempt that this process started.</summary>
    /// <param name="Name">The reminder's name.</param>
    /// <param name="Before">The reminder before the attempt.</param>
    /// <param name="StoredUnknownEnds">The count that this process stored when the attempt started.</param>
    private readonly record struct Attempt(string Name, StoredReminder Before, int StoredUnknownEnds)
    {
        /// <summary>The failure to count if the attempt's commit, which is in doubt, turns out not to be stored.</summary>
        public DeliveryFailure? Failure { get; init; }
    }
}
