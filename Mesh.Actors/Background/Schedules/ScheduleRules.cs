using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;

namespace Mesh.Background;

/// <summary>Decides how the state of a schedule changes. Pure.</summary>
internal static class ScheduleRules
{
    /// <summary>Bounds the work of one occurrence after a long outage.</summary>
    public const int MaxCountedMisses = 10_000;

    /// <summary>How often a due occurrence checks whether a member has its definition again.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan AlarmAfter = TimeSpan.FromMinutes(10);

    /// <summary>A stored time that is further ahead than this comes from a wrong clock, and not from a difference between nodes.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Applies a node's definition. The stored definition stays while any member has it, so it does not flip during a rolling upgrade.
    /// </summary>
    /// <param name="state">The stored state.</param>
    /// <param name="declared">The node's definition.</param>
    /// <param name="isInUse">Returns whether a member has the definition with a hash.</param>
    /// <param name="now">The current time.</param>
    public static ScheduleState Declare(ScheduleState state, ScheduleDefinition declared, Func<string, bool> isInUse, DateTimeOffset now)
    {
        var stored = state.Definition;
        if (stored is not null && isInUse(stored.Hash))
        {
            var current = stored.Hash == declared.Hash ? declared : state.GetDeclared()!;
            return Define(state with { UndeclaredSince = null }, current, state.Change?.Times, now);
        }

        // Otherwise, the declaring node has left, or is not known here yet.
        return isInUse(declared.Hash) ? Define(state with { UndeclaredSince = null }, declared, state.Change?.Times, now) : state;
    }

    /// <summary>Stores a definition, and moves the next occurrence if the times in force change.</summary>
    /// <param name="state">The stored state.</param>
    /// <param name="declared">The definition as the code has declared it.</param>
    /// <param name="times">The times that the application has set at run time; null for the declared times.</param>
    /// <param name="now">The current time.</param>
    public static ScheduleState Define(ScheduleState state, ScheduleDefinition declared, ScheduleTimes? times, DateTimeOffset now)
    {
        var (stored, definition) = (state.Definition, declared.With(times));
        var changed = state with { Definition = definition, Change = times is null ? null : new(times, declared.GetTimes()) };

        // A change must not skip an occurrence that has just become due, and that both definitions have.
        var cron = definition.ParseCron();
        var due = state.NextDueTime <= now ? state.NextDueTime : null;
        if (stored?.GetTimes() == definition.GetTimes() || (due is not null && cron.GetNext(due.Value.AddSeconds(-1)) == due))
        {
            return changed;
        }

        var missed = stored is null || due is null ? 0 : CountDropped(stored, due.Value, now);
        return changed with { NextDueTime = cron.GetNext(Max(now, state.LastOccurrence ?? now)), SkipCount = state.SkipCount + missed };
    }

    /// <summary>Parses the expression of a schedule, which must have an occurrence in the future.</summary>
    /// <exception cref="FormatException">The expression or the time zone is invalid.</exception>
    public static CronSchedule ParseCron(string expression, string timeZone, DateTimeOffset now)
    {
        var cron = CronSchedule.Parse(expression, timeZone);
        cron.ThrowIfAmbiguous();
        return cron.GetNext(now) is not null
            ? cron
            : throw new FormatException($"No date matches the cron expression \"{expression}\". Correct its day or its month.");
    }

    /// <summary>Returns whether another member owns a schedule's key and has the schedule. That member declares it when members change.</summary>
    public static bool IsDeclaredByOtherOwner(MeshView view, string name)
    {
        if (view.Services.GetValueOrDefault(ScheduledRuns.Service) is not { Members.IsEmpty: false } service)
        {
            return false;
        }

        var owner = service.Members[service.Ring.OwnerAt(Ring.PositionOf(name))];
        return owner.Node != view.Self?.Node && ScheduleRoles.HasName([owner], name);
    }

    /// <summary>Brings back a next occurrence that a clock in the future has stored. No occurrence is handled twice.</summary>
    public static ScheduleState CorrectNextTime(ScheduleState state, DateTimeOffset now)
    {
        if (state.Definition?.ParseCron() is not { } cron)
        {
            return state;
        }

        var last = state.LastOccurrence ?? now;
        var isTooLate = state.NextDueTime > cron.GetNext(Max(now + ClockTolerance, last));
        return isTooLate ? state with { NextDueTime = cron.GetNext(Max(now, last)) } : state;
    }

    /// <summary>Records a run with its whole key, so that the overlap rule finds the run after a change of the filters or of the release.</summary>
    public static ScheduleState Start(ScheduleState state, string key, DateTimeOffset dueTime, DateTimeOffset now) =>
        state with
        {
            LastRun = new(state.Definition!.Service, key, state.Definition.IsWorkflow, dueTime, now),
            LastOverlap = null,
        };

    /// <summary>Records an occurrence that starts no run.</summary>
    public static ScheduleState Skip(ScheduleState state, DateTimeOffset dueTime, OccurrenceOutcome outcome) => state with
    {
        SkipCount = state.SkipCount + 1,
        LastOverlap = outcome == OccurrenceOutcome.Overlap ? dueTime : null,
    };

    /// <summary>Moves to the first occurrence after <paramref name="until"/>, and counts the occurrences before it as skipped.</summary>
    public static (ScheduleState State, int Missed) Advance(ScheduleState state, DateTimeOffset dueTime, DateTimeOffset until)
    {
        var cron = state.Definition!.ParseCron();
        var missed = CountBetween(cron, dueTime, until);
        var after = state with
        {
            NextDueTime = cron.GetNext(Max(until, dueTime)),
            LastOccurrence = dueTime,
            SkipCount = state.SkipCount + missed,
            UndeclaredSince = null,
        };
        return (after, missed);
    }

    /// <summary>Returns whether the last occurrence was skipped for a run that was old enough to need an alarm.</summary>
    public static bool KeepsSkipping(ScheduleState state) => state.LastOverlap - state.LastRun?.StartedAt >= AlarmAfter;

    /// <summary>Returns whether the schedule has handled an occurrence that is still in the future, and so waits until then.</summary>
    public static bool IsAhead(ScheduleState state, DateTimeOffset now) => state.LastOccurrence > now + ClockTolerance;

    private static int CountDropped(ScheduleDefinition replaced, DateTimeOffset dueTime, DateTimeOffset now)
    {
        try
        {
            return 1 + CountBetween(replaced.ParseCron(), dueTime, now);
        }
        catch (FormatException) // this machine does not know the old time zone, which must not prevent its replacement
        {
            return 1;
        }
    }

    private static int CountBetween(CronSchedule cron, DateTimeOffset after, DateTimeOffset until)
    {
        var count = 0;
        for (var next = cron.GetNext(after); next <= until && count < MaxCountedMisses; next = cron.GetNext(next.Value))
        {
            count++;
        }

        return count;
    }

    private static DateTimeOffset Max(DateTimeOffset first, DateTimeOffset second) => first > second ? first : second;
}
