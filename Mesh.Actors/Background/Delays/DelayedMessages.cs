using System.Text.Json;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Background;

/// <summary>Sets, replaces, cancels and releases the delayed messages of a key, in the key's mailbox turn. Thread-safe.</summary>
/// <remarks>
/// The messages that set or cancel a name take effect in the order in which they were stored, even if some of them are postponed or parked.
/// Two rules ensure this. A message removes the earlier messages of its name from the mailbox. A due message waits while the mailbox has a
/// cancellation of its name, or a replacement that was sent in time.
/// </remarks>
internal sealed class DelayedMessages(DelayAuthorization authorization, DelayCounts counts, JobCounts jobCounts)
{
    /// <summary>Applies a message that has a <see cref="Deferral"/>. Returns null if the message is done.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<DeliveryFailure?> ApplyAsync(IAttemptScope context, WorkRow message, StoredCall call, KeyChanges changes)
    {
        var (key, deferral) = (context.Key, call.Deferral!);
        if (deferral.Name == Deferral.AllName)
        {
            CancelAll(changes, key, deferral, message.Seq);
            return null;
        }

        if (deferral is { IsCancellation: true, Parent: { } parent }
            && await JobChains.TrySkipAsync(context, message.Seq, parent, changes).ConfigureAwait(false))
        {
            return null;
        }

        var name = DelayRules.GetReminderName(deferral, message);
        var existing = changes.Reminders.All.GetValueOrDefault(name);
        if (existing is not null && deferral.Spares(existing.SetIn, existing.Id, existing.ParseCall()))
        {
            return null;
        }

        var failure = await CheckSenderAsync(context, call, changes).ConfigureAwait(false);
        if (failure is null && existing?.ParseCall() is { } removed)
        {
            failure = await AuthorizeAsync(context, call, removed).ConfigureAwait(false);
        }

        var overtaken = new Overtaken();
        failure ??= await FindOvertakenAsync(context, message, call, changes, overtaken).ConfigureAwait(false);
        failure ??= Change(changes, name, message, deferral, context.Clock.GetUtcNow());
        if (failure is not null)
        {
            return failure;
        }

        changes.Supersede(overtaken.Names);
        if (message.IsJobCancellation && (overtaken.Job ?? DelayRules.ToJob(key, existing)) is { } job)
        {
            var outcome = new JobOutcome(MeshJobState.Canceled, job.Failures, Started: null, context.Clock.GetUtcNow());
            changes.JobEnd = JobRules.CreateEnd(context.Served.Definition, job, outcome) with { DropsDuplicates = false };
            changes.AfterCommit(() => jobCounts.Add(key.Service, outcome.State));
            if (job.Error is not null || job.Call?.Deferral?.Parent is not null) // the log or the job has announced a further attempt
            {
                changes.AfterCommit(() => context.Log.Of($"{key.Service} canceled").BegunJobCanceled(key.Key, key.Service));
            }
        }

        if (existing is not null || overtaken.Job is { Call.Deferral.IsImmediate: false })
        {
            Count(changes, key, deferral.IsCancellation ? DelayOutcome.Canceled : DelayOutcome.Replaced);
        }

        if (!deferral.IsCancellation)
        {
            Count(changes, key, DelayOutcome.Scheduled);
        }
        else if (existing is null && overtaken.Names.Count == 0)
        {
            context.Log.Of($"{key.Service} nothing to cancel").NothingToCancel(key.Service, key.Key, deferral.Name);
        }

        return null;
    }

    /// <summary>Runs the checks that the sender of a delayed message or a cancellation has left to this node. Returns null if they pass.</summary>
    public async ValueTask<DeliveryFailure?> CheckSenderAsync(IAttemptScope context, StoredCall call, KeyChanges changes)
    {
        var failure = DeliveryFilters.Run(changes.Settings, context.Key, context.Service.Class?.Contract, call);
        return failure is null && call is { Deferral.IsCancellation: false, Checks.HasAuthorization: false }
            ? await AuthorizeAsync(context, call, call).ConfigureAwait(false)
            : failure;
    }

    /// <summary>Returns null if the sender of a message may set or remove a call.</summary>
    public ValueTask<DeliveryFailure?> AuthorizeAsync(IAttemptScope context, StoredCall sender, StoredCall call) =>
        authorization.CheckAsync(context.Service.Class, context.Key, sender, call, context.Served.Definition.BackgroundTimeout, context.Clock);

    /// <summary>Returns the changes that move a due message to its mailbox, or that postpone it until its cancellation has run.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<KeyChanges> ReleaseAsync(
        IMailboxScope context, LoadedState loaded, string name, StoredReminder reminder, StoredCall call)
    {
        var (key, now) = (context.Key, context.Clock.GetUtcNow());

        // The cancellation of a workflow also cancels its delayed starts that have no name.
        var isWorkflow = context.Service.Class is { } service && WorkflowArguments.IsWorkflow(service.Contract.Type);
        var pending = await FindPendingChangeAsync(context, isWorkflow ? DelayRules.GetName(name) : call.Deferral!.Name, reminder.Due)
            .ConfigureAwait(false);
        var changes = context.BeginChanges(loaded);
        if (pending is { } number)
        {
            if (reminder.Next is not null) // at the first check, the cancellation is often the next message to run
            {
                context.Log.Of($"{key.Service} {call.Method} held").DelayedMessageHeld(call.Method, key.Service, key.Key, number);
            }

            changes.Reminders = changes.Reminders.Set(name, reminder with { Next = DelayRules.GetNextCheck(reminder.Due, now) });
            return changes;
        }

        changes.Reminders = changes.Reminders.Remove(name);
        changes.Send(DelayRules.ToMessage(key, reminder, call, now));
        Count(changes, key, DelayOutcome.Due);
        return changes;
    }

    /// <summary>Returns a wait if a later message in the mailbox is about to cancel or replace a message that has become due.</summary>
    /// <remarks>Under strict order, that later message cannot run first.</remarks>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public static async ValueTask<AttemptResult?> FindHoldAsync(IAttemptScope context, long number, string name)
    {
        if (HasStrictOrder(context))
        {
            return null;
        }

        using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
        var (mail, now) = (new NamedMail(context.Store, context.Key, name, deadline), context.Clock.GetUtcNow());
        var later = (await mail.ListAsync().ConfigureAwait(false)).Where(change => change.Seq > number);
        var isPending = await mail.ReadAsync(later).AnyAsync(change => change.Row.Failures == 0).ConfigureAwait(false);
        return isPending ? AttemptResult.Wait(DelayRules.GetNextCheck(now, now)) : null;
    }

    private static bool HasStrictOrder(IAttemptScope context) =>
        context.Served.Definition.MessageOrder == MessageOrder.Strict;

    private static DeliveryFailure? Change(KeyChanges changes, string name, WorkRow message, Deferral deferral, DateTimeOffset now)
    {
        var others = changes.Reminders.Remove(name);
        if (deferral.Due is not { } due)
        {
            changes.Reminders = others;
            return null;
        }

        try
        {
            var reminder = DelayRules.ToReminder(message, due, now);
            if (DelayRules.FindLimitError(others, reminder) is { } error)
            {
                return new(error) { LacksSpace = true };
            }

            changes.Reminders = others.Set(name, reminder);
            return null;
        }
        catch (JsonException exception)
        {
            return new($"its request context is too deep for a delayed message: {exception.Message}");
        }
    }

    /// <summary>Returns the number of a waiting message that cancels or replaces a due message; null if there is none.</summary>
    private static async Task<long?> FindPendingChangeAsync(IAttemptScope context, string? name, DateTimeOffset due)
    {
        using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
        var deletions = await new NamedMail(context.Store, context.Key, Deferral.AllName, deadline).ListAsync().ConfigureAwait(false);
        if (deletions.ToArray() is [var deletion, ..])
        {
            return deletion.Seq;
        }

        if (name is null)
        {
            return null;
        }

        var (mail, now) = (new NamedMail(context.Store, context.Key, name, deadline), context.Clock.GetUtcNow());
        var changes = await mail.ListAsync().ConfigureAwait(false);
        await foreach (var (message, call) in mail.ReadAsync(changes).ConfigureAwait(false))
        {
            // A sender without access must not hold the message back. A late replacement would not see the released message, which follows it.
            var replacesLate = !HasStrictOrder(context) && message.Failures == 0;
            if (!message.IsForbidden && (call.Deferral!.IsCancellation || replacesLate || DelayRules.IsInTime(message.Name, due, now)))
            {
                return message.Seq;
            }
        }

        return null;
    }

    /// <summary>Collects the earlier messages of the same name in the mailbox. Returns null if they may be removed.</summary>
    private async Task<DeliveryFailure?> FindOvertakenAsync(
        IAttemptScope context, WorkRow message, StoredCall call, KeyChanges changes, Overtaken overtaken)
    {
        if (call.Deferral is not { Name: { } name } deferral || deferral is { Name: Deferral.JobName, IsCancellation: false })
        {
            return null; // nothing precedes a job
        }

        using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
        var mail = new NamedMail(context.Store, context.Key, name, deadline);
        var dueMethods = context.Service.Class?.Contract.Methods;
        var list = name == Deferral.JobName
            ? mail.ListJobsAsync(before: message.HasGeneratedKey ? message.Seq : long.MaxValue) // see JobChains
            : mail.ListAsync(before: message.Seq, dueMethods?.SelectMany(method => method.Names));
        var others = (await list.ConfigureAwait(false)).Except([message.Name, .. changes.GetRemovedMessages()]);
        await foreach (var (other, otherCall) in mail.ReadAsync(others).ConfigureAwait(false))
        {
            var isCall = otherCall.Deferral is not { IsCancellation: true };
            if (!JobChains.Covers(deferral, message.Seq, otherCall.Deferral, other.Seq)
                || deferral.Spares(other.Seq, other.Id, otherCall)
                || (deferral.DueAfter is { } deletedAt && (otherCall.Deferral?.Due ?? deletedAt) <= deletedAt))
            {
                continue;
            }

            if (isCall && !other.IsForbidden && await AuthorizeAsync(context, call, otherCall).ConfigureAwait(false) is { } failure)
            {
                return failure;
            }

            overtaken.Names.Add(other.Name);
            overtaken.Job ??= isCall && name == Deferral.JobName ? other : null;
        }

        return null;
    }

    /// <summary>Removes the delayed messages that precede the deletion of their key, and were still in the mailbox then.</summary>
    private void CancelAll(KeyChanges changes, DurableKey key, Deferral cancellation, long number)
    {
        var earlier = changes.Reminders.OnlyDelayedMessages().All.Where(entry => entry.Value.SetIn < number);
        foreach (var (name, _) in earlier.Where(entry => !cancellation.Spares(entry.Value.SetIn, entry.Value.Id, entry.Value.ParseCall())))
        {
            changes.Reminders = changes.Reminders.Remove(name);
            Count(changes, key, DelayOutcome.Canceled);
        }
    }

    private void Count(KeyState changes, DurableKey key, DelayOutcome outcome) =>
        changes.AfterCommit(() => counts.Add(key.Service, outcome));

    /// <summary>The messages that a message removes from the mailbox, and the first job among them.</summary>
    private sealed class Overtaken
    {
        public List<MessageName> Names { get; } = [];

        public WorkRow? Job { get; set; }
    }
}
