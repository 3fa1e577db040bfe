using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Log messages of the audit: events 2000 to 2099 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class AuditLog
{
    private const string Line = "Audit #{Id} {Who} as {Role}: {Command}: {Outcome}{Detail}{Others}";

    [LoggerMessage(2000, LogLevel.Information, Line)]
    public static partial void Audited(
        this ILogger log, long id, string who, string role, string command, string outcome, string detail, string others);

    [LoggerMessage(2001, LogLevel.Warning, Line)]
    public static partial void AuditedFailure(
        this ILogger log, long id, string who, string role, string command, string outcome, string detail, string others);

    /// <summary>The audit file can't be written at startup, so every audited command will be refused.</summary>
    [LoggerMessage(
        2002,
        LogLevel.Error,
        "Audit log unavailable: {Fault}. This node refuses all audited commands. Free disk space, or fix the file's permissions.")]
    public static partial void NothingAuditable(this ILogger log, string fault);

    /// <summary>A command was refused because its audit entry could not be written.</summary>
    [LoggerMessage(
        2003,
        LogLevel.Error,
        "Audited command refused on {Node}: {Who} could not run \"{Command}\", because {Fault}. "
        + "Free disk space, or fix the file's permissions.")]
    public static partial void NotDone(this ILogger log, string node, string who, string command, string fault);

    [LoggerMessage(
        2004,
        LogLevel.Error,
        "Audit entry lost: {Fault}. The entry is missing from the audit file. Free disk space, or fix the file's permissions.")]
    public static partial void AuditLineLost(this ILogger log, string fault);
}
