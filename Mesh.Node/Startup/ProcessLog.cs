namespace Mesh.Node.Startup;

/// <summary>Log messages about the process and its configuration: events 3100 to 3199 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ProcessLog
{
    [LoggerMessage(3100, LogLevel.Information, "Starting Mesh {Version}: gateway {Gateway}, pbm {Pbm}, voter {Voter}")]
    public static partial void NodeStarts(this ILogger log, string version, string gateway, string pbm, bool voter);

    [LoggerMessage(3101, LogLevel.Information, "Ready: this node is accepting requests.")]
    public static partial void NodeReady(this ILogger log);

    [LoggerMessage(3110, LogLevel.Information, "Configuration reloaded: {Upstreams} upstreams, {Tokens} callers with tokens.")]
    public static partial void ConfigurationTaken(this ILogger log, int upstreams, int tokens);

    [LoggerMessage(
        3111,
        LogLevel.Error,
        "Configuration reload failed. The node keeps its current configuration. Fix these errors and send SIGHUP again: {Faults}")]
    public static partial void ConfigurationNotTaken(this ILogger log, string faults);

    [LoggerMessage(3112, LogLevel.Warning, "Restart required: {Count} changed settings take effect only at the next start: {Keys}")]
    public static partial void SettingsWait(this ILogger log, int count, string keys);

    [LoggerMessage(
        3113,
        LogLevel.Error,
        "Failed to reload the gateway certificate (mesh.gateway.tls). The gateway keeps its current certificate. "
        + "Fix the files before that certificate expires. Cause: {Why}")]
    public static partial void GatewayCertificateUnreadable(this ILogger log, string why);

    [LoggerMessage(
        3114,
        LogLevel.Warning,
        "Unknown configuration ignored. Check these environment variables and sections for typing errors: {Names}")]
    public static partial void VariablesUnread(this ILogger log, string names);
}
