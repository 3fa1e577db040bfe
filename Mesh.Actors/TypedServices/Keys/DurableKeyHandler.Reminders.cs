using System.Runtime.InteropServices;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <content>Reminders. What the method of one changes is stored together with its end.</content>
internal sealed partial class DurableKeyHandler<TState>
{
    // The reminder before its last start, and the count that this node stored.
    private (string Name, StoredReminder Before, int UnknownEnds) _lastBegun = ("", null!, 0);

    /// <summary>Runs the first reminder that is due; returns null if there is none, or if others have to come first.</summary>
    private async Task<CommitResult?> RunReminderAsync(LoadedState<TState> loaded, MailRun run)
    {
        if (store.HoldsReminders
            || loaded.Reminders.DueAt(store.Clock.GetUtcNow()).FirstOrDefault() is not { Name: { } name, Reminder: { } reminder })
        {
            return null;
        }

        var result = await TakeStepAsync(loaded, run, name, reminder).ConfigureAwait(false);
        if (result is not { Outcome: CommitOutcome.Refused } refused)
        {
            return result;
        }

        // Not even its try can be stored, so it stays due. The next sweep comes back to it; this turn would do so without a pause.
        store.Log.Of($"{key.Service} {reminder.Method}")
            .ReminderFailed(null, key.Service, reminder.Method, key.Key, name, MailSweep.Interval, refused.Detail ?? NotAccepted);
        return null;
    }

    /// <summary>Runs a reminder, parks it, or lets it wait for other suspects.</summary>
    private async Task<CommitResult?> TakeStepAsync(LoadedState<TState> loaded, MailRun run, string name, StoredReminder reminder)
    {
        if (_lastBegun.Name == name && _lastBegun.Before.Due == reminder.Due && _lastBegun.UnknownEnds == reminder.UnknownEnds)
        {
            reminder = reminder with { UnknownEnds = _lastBegun.Before.UnknownEnds }; // the commit has failed, and not the process
        }

        var step = MailRules.Judge(failures: 0, reminder.UnknownEnds); // a failing reminder is retried without limit
        if (step == MailStep.Park)
        {
            return await ParkReminderAsync(loaded, name, reminder).ConfigureAwait(false);
        }

        if (step == MailStep.Run)
        {
            return await RunReminderAsync(loaded, run, name, reminder).ConfigureAwait(false);
        }

        if (!store.Suspects.TryBegin())
        {
            QueueAsSuspect();
            return null;
        }

        try
        {
            return await RunReminderAsync(loaded, run, name, reminder).ConfigureAwait(false);
        }
        finally
        {
            store.Suspects.End();
        }
    }

    private async Task<CommitResult?> RunReminderAsync(LoadedState<TState> loaded, MailRun run, string name, StoredReminder reminder)
    {
        var id = await MailNames.OfAsync(store, key, name, reminder, makesCalls: service.Class is { MakesCalls: true })
            .ConfigureAwait(false);
        var begun = MailRules.Begin(reminder, store.Clock.GetUtcNow());
        _lastBegun = (name, reminder, begun.UnknownEnds);
        var (before, begin) = await ReplaceAsync(loaded, name, begun).ConfigureAwait(false);
        if (begin.Outcome != CommitOutcome.Committed)
        {
            return begin;
        }

        var changes = before.Begin(service.Class, store);
        changes.Reminders = changes.Reminders.Remove(name); // its method may set it again
        var payload = TypedCall.ToPayload(reminder.Method, JsonMarshal.GetRawUtf8Value(reminder.Arguments));
        _runsMethod = true;
        var fault = await run.CallAsync(service, changes, id, payload, store.MaxPayloadBytes).ConfigureAwait(false);
        _runsMethod = false;
        if (fault is null && reminder.UnknownEnds > 0) // the process may still crash before the commit, through no fault of the reminder
        {
            (before, var end) = await ReplaceAsync(before, name, begun with { UnknownEnds = 0 }).ConfigureAwait(false);
            if (end.Outcome != CommitOutcome.Committed)
            {
                return end;
            }
        }

        if (fault is null)
        {
            var result = await CommitMailAsync(before, changes, ifFull: CommitOutcome.Refused).ConfigureAwait(false);
            if (result.Outcome != CommitOutcome.Refused)
            {
                return result;
            }

            fault = new(result.Detail ?? NotAccepted);
        }

        if (run.IsInterrupted)
        {
            await ReplaceAsync(before, name, reminder).ConfigureAwait(false); // the attempt does not count
            return null;
        }

        var now = store.Clock.GetUtcNow();
        var failed = MailRules.Fail(begun, now);
        store.Log.Of($"{key.Service} {reminder.Method}")
            .ReminderFailed(fault.Value.Exception, key.Service, reminder.Method, key.Key, name, failed.NextAttemptAt - now, fault.Value.Why);
        return (await ReplaceAsync(before, name, failed).ConfigureAwait(false)).Result;
    }

    /// <summary>Turns a reminder into a parked message to its key, which operators can list, retry or drop.</summary>
    private Task<CommitResult> ParkReminderAsync(LoadedState<TState> loaded, string name, StoredReminder reminder)
    {
        var changes = loaded.Begin(service.Class, store);
        changes.Reminders = changes.Reminders.Remove(name);
        changes.Send(ParkedReminder.ToMessage(key, name, reminder));
        return CommitMailAsync(loaded, changes, ifFull: CommitOutcome.Refused);
    }

    /// <summary>Stores a reminder in place of the one of its name.</summary>
    private async Task<(LoadedState<TState> After, CommitResult Result)> ReplaceAsync(
        LoadedState<TState> loaded, string name, StoredReminder reminder)
    {
        var changes = loaded.Begin(service.Class, store);
        changes.Reminders = changes.Reminders.Set(name, reminder);
        var result = await CommitMailAsync(loaded, changes, ifFull: CommitOutcome.Refused).ConfigureAwait(false);
        return (loaded.After(changes), result);
    }
}
