using System.Net;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Log events about the start and end of a node: 1000 to 1009 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class HostingLog
{
    [LoggerMessage(1000, LogLevel.Error, "This node ends with exit code {ExitCode}: {Why}")]
    public static partial void NodeEnds(this ILogger log, int exitCode, string why);

    [LoggerMessage(1001, LogLevel.Information, "Listening for requests from other nodes (data plane) on {Endpoint}")]
    public static partial void DataPlaneListens(this ILogger log, IPEndPoint? endpoint);

    [LoggerMessage(1002, LogLevel.Information, "petabridge.cmd host bound to [{Endpoint}]")]
    public static partial void PbmListens(this ILogger log, IPEndPoint? endpoint);

    [LoggerMessage(1003, LogLevel.Information, "Loaded the command groups (palettes) for the administration tool pbm: {Palettes}")]
    public static partial void PalettesLoaded(this ILogger log, string palettes);

    [LoggerMessage(1007, LogLevel.Information, "This node runs Mesh {Version}")]
    public static partial void MeshVersionRuns(this ILogger log, string version);

    [LoggerMessage(1004, LogLevel.Warning, "{Section}")]
    public static partial void SectionUnread(this ILogger log, string section);

    [LoggerMessage(
        1005,
        LogLevel.Warning,
        "Environment variable {Variable} has no effect: {Why}. If the variable is meant for Mesh, correct its name or value.")]
    public static partial void VariableUnread(this ILogger log, string variable, string why);

    [LoggerMessage(1006, LogLevel.Warning, "Startup is waiting for a port to become free: {Port}")]
    public static partial void PortAwaited(this ILogger log, string port);

    [LoggerMessage(1009, LogLevel.Warning, "Setting has no effect: {Setting} is ignored, because {Why}")]
    public static partial void SettingHasNoEffect(this ILogger log, string setting, string why);
}
