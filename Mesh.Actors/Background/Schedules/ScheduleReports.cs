using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>The log, the metric and the alarms of the schedules whose keys this node owns. Thread-safe.</summary>
internal sealed class ScheduleReports(NodeContext node)
{
    private const string SkippingAlarm = "schedule-skipping";
    private const string AheadAlarm = "schedule-ahead";

    private readonly ConcurrentDictionary<(string Name, OccurrenceOutcome Outcome), long> _counts = new();

    public void CreateMetrics(Meter meter) => meter.CreateObservableCounter(
        "mesh.schedule.occurrences",
        () => _counts.Select(count => Labels.Of(count.Value, "mesh.name", count.Key.Name, Labels.Outcome, EnumNames.Of(count.Key.Outcome))),
        "{occurrence}",
        "Occurrences of schedules that this node has started or skipped.");

    /// <summary>Counts occurrences. The other outcomes then appear with 0, so that a rate shows the first skip.</summary>
    public void Count(string name, OccurrenceOutcome outcome, int count)
    {
        Array.ForEach(Enum.GetValues<OccurrenceOutcome>(), other => _counts.TryAdd((name, other), 0));
        _counts.AddOrUpdate((name, outcome), count, (_, known) => known + count);
    }

    public void OnOccurrence(string name, ScheduleState after, DateTimeOffset dueTime, OccurrenceOutcome outcome, int missed)
    {
        var log = node.ThrottledLog.Of(name);
        Count(name, outcome, 1);
        if (outcome == OccurrenceOutcome.Overlap)
        {
            log.ScheduleOverlapped(name, dueTime, after.LastRun!.Service, after.LastRun.Key);
        }
        else if (outcome == OccurrenceOutcome.Paused)
        {
            log.SchedulePaused(name, dueTime);
        }

        if (missed > 0)
        {
            Count(name, OccurrenceOutcome.Missed, missed);
            log.ScheduleMissed(name, missed, dueTime);
        }

        UpdateAlarm(name, after);
    }

    public void OnTriggered(string name, ScheduleState after)
    {
        node.Log.ScheduleTriggered(name, after.LastRun!.Service, after.LastRun.Key);
        UpdateAlarm(name, after);
    }

    public void OnChanged(string name, ScheduleState after)
    {
        var cron = after.Definition!.ParseCron();
        node.Log.ScheduleChanged(name, cron.Text, cron.TimeZone, after.Change is null ? "as declared" : "until it is reset");
    }

    /// <summary>Reports the due occurrences that a changed expression has dropped.</summary>
    public void OnDropped(string name, DateTimeOffset dueTime, int count)
    {
        Count(name, OccurrenceOutcome.Missed, count);
        node.Log.ScheduleDropped(name, count, dueTime);
    }

    public void UpdateAlarm(string name, ScheduleState state)
    {
        if (ScheduleRules.KeepsSkipping(state))
        {
            node.Alarms.Raise(
                SkippingAlarm,
                name,
                $"A schedule keeps skipping: '{name}' has started nothing since {UtcText.DateAndMinute(state.LastRun!.StartedAt)}, because its "
                + $"last run has not ended. To see why, run \"pbm mesh explain {state.LastRun.Service} {state.LastRun.Key}\".");
        }
        else
        {
            node.Alarms.Clear(SkippingAlarm, name);
        }

        if (ScheduleRules.IsAhead(state, node.RequestClock.GetUtcNow()))
        {
            node.Alarms.Raise(
                AheadAlarm,
                name,
                $"A schedule is ahead of the clock: '{name}' has already handled {UtcText.DateAndMinute(state.LastOccurrence!.Value)}, and "
                + "starts nothing until then. Correct the clocks of the nodes. To start again from the present, run "
                + $"\"pbm state drop {ScheduledRuns.Service} {name} --yes\".");
        }
        else
        {
            node.Alarms.Clear(AheadAlarm, name);
        }
    }

    /// <summary>Ends the alarms of schedules that were removed, or whose keys have moved to other nodes.</summary>
    public void ClearForeignAlarms(MeshView view) => ClearAlarms(name =>
        !ScheduleRoles.HasName(view.Members, name)
        || view.Services.GetValueOrDefault(ScheduledRuns.Service) is not { Members.IsEmpty: false } service
        || service.Members[service.Ring.OwnerAt(Ring.PositionOf(name))].Name != node.Name);

    public void ClearAlarms(Func<string, bool> isCleared)
    {
        foreach (var alarm in node.Alarms.All.Where(alarm => alarm.Kind is SkippingAlarm or AheadAlarm && isCleared(alarm.Subject)))
        {
            node.Alarms.Clear(alarm.Kind, alarm.Subject);
        }
    }
}
