using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>The typed service whose keys are the schedules. One commit sends a run's message and stores the next occurrence.</summary>
internal sealed class ScheduleService(
    MeshKey key,
    IState<ScheduleState> state,
    ScheduleCommit commit,
    NodeSchedules schedules,
    RunKeys runKeys,
    RunProbe probe,
    ScheduleReports reports) : IScheduleSystem
{
    private readonly DateTimeOffset _now = schedules.Node.RequestClock.GetUtcNow();

    private string Name => key.Value;

    /// <summary>Reads the service, which has only system methods. The application's filters therefore see only the runs.</summary>
    public static (ServiceClass? Class, ImmutableArray<string> Errors) Read(JsonSerializerOptions json)
    {
        var (service, errors) = ServiceClass.Read(ScheduleCommit.Features, typeof(IScheduleSystem), typeof(ScheduleService), json);
        var empty = new ServiceContract(ScheduledRuns.Service, typeof(IScheduleSystem), [], json);
        return (service is null ? null : service with { Contract = empty.WithSystemMethods(service.Contract), IsTrusted = true }, errors);
    }

    public ValueTask<string> DeclareAsync(string value)
    {
        var (before, declared) = (state.Value, JsonSerializer.Deserialize<ScheduleDefinition>(value)!);
        if (schedules.IsOnStandby)
        {
            return new(before.Definition?.Hash ?? "");
        }

        var members = schedules.GetView().Members;
        var defined = ScheduleRules.Declare(before, declared, hash => ScheduleRoles.HasDefinition(members, Name, hash), _now);
        var after = ScheduleRules.CorrectNextTime(defined, _now);
        Store(after);
        if (after.Definition != before.Definition && after.Definition is { } stored)
        {
            commit.OnCommitted(() => schedules.Node.Log.ScheduleStored(Name, stored.Service, stored.Method, stored.Cron, stored.TimeZone));
        }

        if (after.Change != before.Change && after.Change is var (times, ignored))
        {
            commit.OnCommitted(() => schedules.Node.Log.DeclaredTimesIgnored(Name, ignored.Cron, ignored.TimeZone, times.Cron, times.TimeZone));
        }

        if (after.NextDueTime < defined.NextDueTime)
        {
            commit.OnCommitted(() => schedules.Node.Log.ScheduleCorrected(Name, defined.NextDueTime!.Value, after.NextDueTime!.Value));
        }

        reports.UpdateAlarm(Name, after); // the key may have moved to this node
        return new(after.Definition?.Hash ?? "");
    }

    public ValueTask<string> ChangeAsync(string value)
    {
        var (before, cron) = (state.Value, JsonSerializer.Deserialize<ScheduleTimes>(value) is { } given ? ParseOrRefuse(given) : null);
        if (before.GetDeclared() is not { } declared)
        {
            return cron is null ? new("") : throw CreateNotDeclaredError();
        }

        var after = ScheduleRules.Define(before, declared, cron is null ? null : new(cron.Text, cron.TimeZone), _now);
        Store(after);
        if (after != before)
        {
            commit.OnCommitted(() => reports.OnChanged(Name, after));
        }

        return new("");
    }

    public async ValueTask WakeAsync(CancellationToken cancellationToken)
    {
        if (!schedules.RunByThemselves || state.Value is not { Definition: { } definition, NextDueTime: { } due })
        {
            return;
        }

        var members = schedules.GetView().Members;
        if (due > _now)
        {
            commit.WakeAt(due);
        }
        else if (ScheduleRoles.HasDefinition(members, Name, definition.Hash))
        {
            await RunOccurrenceAsync(due, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            KeepOccurrence(isDeclared: ScheduleRoles.HasName(members, Name));
        }
    }

    public async ValueTask<string> TriggerAsync(string value, CancellationToken cancellationToken)
    {
        if (state.Value.Definition is null)
        {
            throw CreateNotDeclaredError();
        }

        if (await OverlapsAsync(cancellationToken).ConfigureAwait(false))
        {
            throw MeshException.Refused(
                "still-running",
                $"Its last run has not ended. See \"pbm mesh explain {state.Value.LastRun!.Service} {state.Value.LastRun.Key}\".");
        }

        var manual = JsonSerializer.Deserialize<ManualRun>(value)!;
        var after = state.Value = Start(manual.DueTime, manual.Id);
        commit.OnCommitted(() => reports.OnTriggered(Name, after));
        return after.LastRun!.Key;
    }

    public async ValueTask<string> StatusAsync(CancellationToken cancellationToken)
    {
        var current = schedules.RunByThemselves ? state.Value : state.Value with { NextDueTime = null };
        var isRunning = await probe.IsRunningAsync(current.LastRun, cancellationToken).ConfigureAwait(false);
        return JsonSerializer.Serialize(new ScheduleStatus(current, isRunning));
    }

    private static MeshException CreateNotDeclaredError() =>
        MeshException.Refused("not-declared", "Its nodes have not stored it yet. Try again when they are ready.");

    private CronSchedule ParseOrRefuse(ScheduleTimes times)
    {
        try
        {
            return ScheduleRules.ParseCron(times.Cron, times.TimeZone, _now);
        }
        catch (FormatException exception)
        {
            throw MeshException.Refused("bad-arguments", exception.Message);
        }
    }

    /// <summary>Stores the result of a declaration or a change, and sets the reminder for the next occurrence.</summary>
    private void Store(ScheduleState after)
    {
        var before = state.Value;
        if (after != before)
        {
            state.Value = after;
        }

        if (after.SkipCount > before.SkipCount)
        {
            commit.OnCommitted(() => reports.OnDropped(Name, before.NextDueTime!.Value, (int)(after.SkipCount - before.SkipCount)));
        }

        if (schedules.RunByThemselves && after.NextDueTime is { } next)
        {
            commit.WakeAt(next);
        }
    }

    private async Task RunOccurrenceAsync(DateTimeOffset due, CancellationToken cancellationToken)
    {
        // A pause applies if it is in force now, or was in force at the due time.
        var pause = schedules.Pauses.Stored.Find(PauseTarget.Schedule(Name), due) is { } found && (found.IsInForce(_now) || found.Since <= due)
            ? found
            : null;
        var outcome = pause is null ? await ChooseOutcomeAsync(cancellationToken).ConfigureAwait(false) : OccurrenceOutcome.Paused;
        var handled = outcome == OccurrenceOutcome.Started ? Start(due, manualId: null) : ScheduleRules.Skip(state.Value, due, outcome);

        // If the pause has ended, the first occurrence after it still runs late.
        var (after, missed) = ScheduleRules.Advance(handled, due, pause?.Until is { } end && end <= _now ? end.AddTicks(-1) : _now);
        state.Value = after;
        if (after.NextDueTime is { } next)
        {
            commit.WakeAt(next);
        }

        commit.OnCommitted(() => reports.OnOccurrence(Name, after, due, outcome, missed));
    }

    private async Task<OccurrenceOutcome> ChooseOutcomeAsync(CancellationToken cancellationToken) =>
        await OverlapsAsync(cancellationToken).ConfigureAwait(false) ? OccurrenceOutcome.Overlap : OccurrenceOutcome.Started;

    private async Task<bool> OverlapsAsync(CancellationToken cancellationToken) =>
        !state.Value.Definition!.AllowsOverlap && await probe.IsRunningAsync(state.Value.LastRun, cancellationToken).ConfigureAwait(false);

    private ScheduleState Start(DateTimeOffset dueTime, string? manualId)
    {
        var definition = state.Value.Definition!;
        var runKey = ChooseRunKey(definition, dueTime, manualId);
        commit.Send(definition.CreateMessage(runKey, dueTime));
        if (!schedules.GetView().Members.Any(member => member.Services.Contains(definition.Service)))
        {
            commit.OnCommitted(() => schedules.Node.ThrottledLog.Of(Name).ScheduledServiceNotOffered(Name, definition.Service));
        }

        return ScheduleRules.Start(state.Value, runKey, dueTime, _now);
    }

    /// <summary>If a send filter throws, a trigger is refused. An occurrence fails, so that its reminder is retried.</summary>
    private string ChooseRunKey(ScheduleDefinition definition, DateTimeOffset dueTime, string? manualId)
    {
        try
        {
            return runKeys.Choose(Name, definition, dueTime, manualId);
        }
        catch (Exception exception) // filters may throw anything
        {
            var message = $"Cannot start a run of the schedule '{Name}', because a send filter has failed. Correct the filter, or the "
                + $"schedule's context. Cause: {exception.ReadMessage()}";
            throw manualId is null ? new InvalidOperationException(message, exception) : MeshException.Forbidden(message);
        }
    }

    /// <summary>Holds a due occurrence that no member defines. Its nodes may be restarting, or may be about to declare a new definition.</summary>
    private void KeepOccurrence(bool isDeclared)
    {
        DateTimeOffset? since = isDeclared ? null : state.Value.UndeclaredSince ?? _now;
        if (_now - since >= RemovedSchedules.KeepFor)
        {
            state.Clear();
            commit.OnCommitted(() => schedules.Node.Log.ScheduleDeleted(Name));
            return;
        }

        if (state.Value.UndeclaredSince is null)
        {
            commit.OnCommitted(() => schedules.Node.ThrottledLog.Of(Name).ScheduleWaiting(Name));
        }

        state.Value = state.Value with { UndeclaredSince = since };
        commit.WakeAt(_now + ScheduleRules.RecheckInterval);
    }
}
