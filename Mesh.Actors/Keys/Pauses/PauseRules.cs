using Akka.Cluster;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Workflows;

namespace Mesh.Keys;

/// <summary>Decides whether the members of a cluster can honor a pause, and which pauses need an alarm. Pure.</summary>
internal static class PauseRules
{
    public const string IgnoredAlarm = "pause-ignored";
    public const string ForgottenAlarm = "work-paused";

    private static readonly TimeSpan ForgottenAfter = TimeSpan.FromHours(1);

    /// <summary>Returns the error code and the reason why a target cannot be paused or changed; null if it can.</summary>
    /// <param name="target">The target.</param>
    /// <param name="members">The members of the cluster.</param>
    /// <param name="store">The ID of the store that the pause would be written to.</param>
    public static (string Code, string Why)? FindObstacle(PauseTarget target, IEnumerable<MeshMember> members, string? store)
    {
        if (target is { Kind: PauseTargetKind.Service, Name: LimitStatus.Service or TopicKey.Service or ScheduledRuns.Service })
        {
            return ("not-pausable", "this service is a part of Mesh. Pause a limit, a schedule or a subscribing service instead");
        }

        var offering = FindOffering(target, members);
        if (IsUnknownSchedule(target, offering))
        {
            return ("unknown-schedule", "no node has this schedule. To list the schedules, run \"pbm background schedules\"");
        }

        if (offering.Length == 0)
        {
            return target.Kind == PauseTargetKind.Limit
                ? ("unknown-limit", "no node has a limit")
                : ("unknown-service", "no node offers this service or workflow. To list the services, run \"pbm mesh services\"");
        }

        if (!offering.Any(member => member.DeliversMailOf(GetService(target)) && member.Store == store))
        {
            return ("not-pausable", "its nodes keep no messages, reminders or steps for it in the store of this node");
        }

        return DescribeIgnoring(target, offering) is { } why ? ("pause-unsupported", why) : null;
    }

    /// <summary>Returns the alarms of a table, at most one for each kind and name.</summary>
    public static IEnumerable<(string Kind, string Subject, string Text)> FindAlarms(
        PauseTable table, IReadOnlyCollection<MeshMember> members, DateTimeOffset now)
    {
        var targets = table.Pauses.Select(pause => pause.Target).Concat(table.Limits.Select(change => PauseTarget.Limit(change.Limit)));
        var ignored =
            from target in targets.DistinctBy(target => (target.Kind, target.Name))
            let why = DescribeIgnoring(target, FindOffering(target, members))
            where why is not null
            select (Kind: IgnoredAlarm, Subject: target.Name, Text: $"A pause or a change is ignored: {target} runs as usual, because {why}.");
        var forgotten =
            from pause in table.Pauses
            where pause.Until is null && now - pause.Since >= ForgottenAfter && !IsUnknownSchedule(pause.Target, members)
            select (Kind: ForgottenAlarm, Subject: pause.Target.Name, Text:
                $"Background work is paused without an end: {pause.By} paused {pause.Target} at {UtcText.DateAndMinute(pause.Since)}. "
                + "To see all pauses, run \"pbm background list\". To end a pause, run \"pbm background resume\".");
        return ignored.Concat(forgotten).DistinctBy(alarm => (alarm.Kind, alarm.Subject));
    }

    /// <summary>The key of a limit can be on any node that has a limit. The same holds for schedules.</summary>
    private static string GetService(PauseTarget target) => target.Kind switch
    {
        PauseTargetKind.Limit => LimitStatus.Service,
        PauseTargetKind.Schedule => ScheduledRuns.Service,
        _ => target.Name,
    };

    private static bool IsUnknownSchedule(PauseTarget target, IEnumerable<MeshMember> members) =>
        target.Kind == PauseTargetKind.Schedule && !ScheduleRoles.HasName(members, target.Name);

    private static MeshMember[] FindOffering(PauseTarget target, IEnumerable<MeshMember> members) =>
    [
        .. members.Where(member =>
            member.Status is not (MemberStatus.Down or MemberStatus.Exiting or MemberStatus.Removed)
            && member.Services.Contains(GetService(target))),
    ];

    private static string? DescribeIgnoring(PauseTarget target, MeshMember[] offering)
    {
        var ignoring = offering.Where(member => !member.DeliversMailOf(GetService(target)));
        var names = string.Join(", ", ignoring.Select(member => member.Name).Distinct().Order(StringComparer.Ordinal));
        return names.Length == 0 ? null : $"these nodes have no store: {names}. Configure the store on these nodes, or stop them";
    }
}
