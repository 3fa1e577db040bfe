using Mesh.Contracts;
using Mesh.Membership;

namespace Mesh.Schedules;

/// <summary>Decides how the state of a schedule changes. Pure.</summary>
internal static class ScheduleRules
{
    /// <summary>Bounds the work of one occurrence after a long outage.</summary>
    public const int MaxCountedMisses = 10_000;

    /// <summary>How often a due occurrence checks whether a member has its definition again.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan AlarmAfter = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Applies a node's definition. The stored definition stays while any member has it, so it does not flip during a rolling upgrade.
    /// </summary>
    public static ScheduleState Declare(
        ScheduleState state, string name, ScheduleDefinition declared, IReadOnlyCollection<MeshMember> members, DateTimeOffset now)
    {
        var stored = state.Definition;
        if (stored is not null && ScheduleRoles.HasDefinition(members, name, stored.Hash))
        {
            return state with { UndeclaredSince = null };
        }

        if (!ScheduleRoles.HasDefinition(members, name, declared.Hash)) // the declaring node has left, or is not known here yet
        {
            return state;
        }

        // With the same times, the next occurrence stays. A deployment therefore cannot skip an occurrence that has just become due.
        var hasSameTimes = (stored?.Cron, stored?.TimeZone) == (declared.Cron, declared.TimeZone);
        return state with
        {
            Definition = declared,
            NextDueTime = hasSameTimes ? state.NextDueTime : declared.ParseCron().GetNext(Max(now, state.LastRun?.DueTime ?? now)),
            UndeclaredSince = null,
        };
    }

    /// <summary>Records a run, which is an occurrence unless it has the ID of a manual run.</summary>
    public static ScheduleState Start(ScheduleState state, string name, DateTimeOffset dueTime, string? manualId = null) => state with
    {
        LastRun = new(state.Definition!.Service, ScheduledRuns.CreateKey(name, dueTime, manualId), state.Definition.IsWorkflow, dueTime),
        FirstOverlap = null,
        LastOverlap = null,
    };

    /// <summary>Records an occurrence that starts no run.</summary>
    public static ScheduleState Skip(ScheduleState state, DateTimeOffset dueTime, OccurrenceOutcome outcome) => state with
    {
        SkipCount = state.SkipCount + 1,
        FirstOverlap = outcome == OccurrenceOutcome.Overlap ? state.FirstOverlap ?? dueTime : null,
        LastOverlap = outcome == OccurrenceOutcome.Overlap ? dueTime : null,
    };

    /// <summary>Moves to the first occurrence in the future, and counts the occurrences before it as skipped.</summary>
    public static (ScheduleState State, int Missed) Advance(ScheduleState state, DateTimeOffset dueTime, DateTimeOffset now)
    {
        var cron = state.Definition!.ParseCron();
        var missed = 0;
        for (var next = cron.GetNext(dueTime); next <= now && missed < MaxCountedMisses; next = cron.GetNext(next.Value))
        {
            missed++;
        }

        return (state with { NextDueTime = cron.GetNext(Max(now, dueTime)), SkipCount = state.SkipCount + missed, UndeclaredSince = null }, missed);
    }

    /// <summary>Returns whether one run has prevented at least two occurrences in a row, over a time that needs an alarm.</summary>
    public static bool KeepsSkipping(ScheduleState state) => state.LastOverlap - state.FirstOverlap >= AlarmAfter;

    private static DateTimeOffset Max(DateTimeOffset first, DateTimeOffset second) => first > second ? first : second;
}
