using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about schedules.</summary>
internal static partial class ScheduleLog
{
    [LoggerMessage(2900, LogLevel.Information, "Schedule stored: '{Schedule}' calls {Service}.{Method} at \"{Expression}\" in {TimeZone}.")]
    public static partial void ScheduleStored(
        this ILogger log, string schedule, string service, string method, string expression, string timeZone);

    [LoggerMessage(2901, LogLevel.Information, "Schedule deleted: no node has had '{Schedule}' for a day after its due time.")]
    public static partial void ScheduleDeleted(this ILogger log, string schedule);

    [LoggerMessage(
        2902,
        LogLevel.Warning,
        "Occurrence skipped: the schedule '{Schedule}' was due at {DueTime:u}, but its last run, the key '{Key}' of {Service}, has not "
        + "ended. Shorten or repair the run, or set AllowOverlap.")]
    public static partial void ScheduleOverlapped(this ILogger log, string schedule, DateTimeOffset dueTime, string service, string key);

    [LoggerMessage(2903, LogLevel.Information, "Occurrence skipped: the schedule '{Schedule}' was due at {DueTime:u}, but is paused.")]
    public static partial void SchedulePaused(this ILogger log, string schedule, DateTimeOffset dueTime);

    [LoggerMessage(
        2904,
        LogLevel.Warning,
        "Occurrences missed: the schedule '{Schedule}' has skipped {Count} that became due while its occurrence of {DueTime:u} was late. "
        + "Trigger those that must still run.")]
    public static partial void ScheduleMissed(this ILogger log, string schedule, int count, DateTimeOffset dueTime);

    [LoggerMessage(2905, LogLevel.Information, "Schedule triggered: '{Schedule}' has started the key '{Key}' of {Service}.")]
    public static partial void ScheduleTriggered(this ILogger log, string schedule, string service, string key);

    [LoggerMessage(2906, LogLevel.Warning, "Failed to declare the schedule '{Schedule}'. The node keeps trying. Cause: {Why}")]
    public static partial void ScheduleNotDeclared(this ILogger log, string schedule, string why);

    [LoggerMessage(
        2907,
        LogLevel.Warning,
        "Occurrence waiting: the schedule '{Schedule}' is due, but no node has its stored definition. Unless you have removed the schedule, "
        + "start a node that has it. Mesh deletes the occurrence after a day.")]
    public static partial void ScheduleWaiting(this ILogger log, string schedule);

    [LoggerMessage(
        2908,
        LogLevel.Warning,
        "Occurrences missed: the schedule '{Schedule}' has skipped {Count} from {DueTime:u} on, because its expression or time zone was "
        + "changed while they waited. Trigger those that must still run.")]
    public static partial void ScheduleDropped(this ILogger log, string schedule, int count, DateTimeOffset dueTime);

    [LoggerMessage(
        2909,
        LogLevel.Warning,
        "Schedule corrected: the next occurrence of '{Schedule}' was stored as {StoredTime:u}, and is now {DueTime:u}. Check the clocks of "
        + "the nodes.")]
    public static partial void ScheduleCorrected(this ILogger log, string schedule, DateTimeOffset storedTime, DateTimeOffset dueTime);

    [LoggerMessage(
        2912,
        LogLevel.Warning,
        "Schedule may run twice: '{Schedule}' on this node and '{Other}' on other nodes make the same call, next at {Occurrences}. If you "
        + "have renamed the schedule, pause the name that you are removing with \"pbm background pause --schedule NAME\".")]
    public static partial void ScheduleMayRunTwice(this ILogger log, string schedule, string other, string occurrences);

    [LoggerMessage(
        2913,
        LogLevel.Warning,
        "Scheduled service not offered: the schedule '{Schedule}' calls {Service}, which no node offers. The run waits in the store. Add "
        + "the service with AddService or AddWorkflow, or start a node that has it.")]
    public static partial void ScheduledServiceNotOffered(this ILogger log, string schedule, string service);

    [LoggerMessage(2970, LogLevel.Information, "Schedule changed: '{Schedule}' runs at \"{Expression}\" in {TimeZone}, {Duration}.")]
    public static partial void ScheduleChanged(this ILogger log, string schedule, string expression, string timeZone, string duration);

    [LoggerMessage(
        2971,
        LogLevel.Warning,
        "Declared times not used: a deployment declares the schedule '{Schedule}' with \"{DeclaredExpression}\" in {DeclaredTimeZone}, but "
        + "the application has changed it to \"{Expression}\" in {TimeZone}. To use the declared times, call ResetScheduleAsync.")]
    public static partial void DeclaredTimesIgnored(
        this ILogger log, string schedule, string declaredExpression, string declaredTimeZone, string expression, string timeZone);
}
