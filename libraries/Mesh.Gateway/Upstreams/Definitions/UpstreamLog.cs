using Mesh.FailureDetection;

namespace Mesh.Upstreams;

/// <summary>Log events about upstreams and their instances: 1700 to 1799 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class UpstreamLog
{
    /// <summary>An instance is suspect.</summary>
    public const int Suspect = 1700;

    /// <summary>An instance is healthy again.</summary>
    public const int Well = 1701;

    [LoggerMessage(
        Suspect,
        LogLevel.Warning,
        "Instance {Instance} of upstream {Upstream} at {Address} is suspect (cause: {Cause}; last health check: {Found}). "
        + "This node prefers other instances until the instance recovers. Check the instance and the network.")]
    public static partial void InstanceSuspect(
        this ILogger log, string instance, string upstream, Uri address, SuspicionCause cause, string found);

    [LoggerMessage(
        Well,
        LogLevel.Information,
        "Instance {Instance} of upstream {Upstream} at {Address} is healthy again. No action is needed.")]
    public static partial void InstanceWell(this ILogger log, string instance, string upstream, Uri address);

    [LoggerMessage(
        1702,
        LogLevel.Warning,
        "Upstream health: {Count} more instances are suspect, and are not logged individually. "
        + "Run `pbm mesh upstreams` to list them, and look for a common cause.")]
    public static partial void MoreInstancesSuspect(this ILogger log, int count);

    [LoggerMessage(1703, LogLevel.Information, "Upstream health: {Count} more instances are healthy again. No action is needed.")]
    public static partial void MoreInstancesWell(this ILogger log, int count);

    [LoggerMessage(
        1710,
        LogLevel.Warning,
        "Cannot resolve the DNS name {Name} of upstream {Upstream} ({Fault}). Mesh keeps using the last known addresses. "
        + "Check the name and the DNS servers.")]
    public static partial void NameLost(this ILogger log, DnsName name, string upstream, string? fault);

    [LoggerMessage(1711, LogLevel.Information, "DNS name {Name} of upstream {Upstream} resolves again. No action is needed.")]
    public static partial void NameFound(this ILogger log, DnsName name, string upstream);

    [LoggerMessage(
        1712,
        LogLevel.Warning,
        "Cannot store DNS results for {Entry}: the shared DNS cache is full. Configure fewer DNS names for upstreams, or names with fewer "
        + "records.")]
    public static partial void NoRoomForNames(this ILogger log, string entry);

    [LoggerMessage(1720, LogLevel.Warning, "{Conflict}")]
    public static partial void UpstreamsInConflict(this ILogger log, string conflict);

    [LoggerMessage(
        1721,
        LogLevel.Error,
        "Cannot read a file of registered upstreams in mesh.http.store. The file was renamed, and its entries are restored from other "
        + "nodes that have them. Check the disk, and verify the registrations with `pbm mesh upstreams`. Cause: {Fault}")]
    public static partial void BucketUnreadable(this ILogger log, string fault);

    [LoggerMessage(
        1722,
        LogLevel.Error,
        "Cannot save registered upstreams to mesh.http.store. Check the directory's free space and permissions. Cause: {Fault}")]
    public static partial void BucketUnwritable(this ILogger log, string fault);
}
