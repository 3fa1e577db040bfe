using System.Net;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Log events about the start and end of a node: 1000 to 1009 of <c>docs/logs.md</c>.</summary>
internal static partial class HostingLog
{
    [LoggerMessage(1000, LogLevel.Error, "This node ends with {ExitCode}: {Why}")]
    public static partial void NodeEnds(this ILogger log, int exitCode, string why);

    [LoggerMessage(1001, LogLevel.Information, "The data plane listens on {Endpoint}")]
    public static partial void DataPlaneListens(this ILogger log, IPEndPoint? endpoint);

    [LoggerMessage(1002, LogLevel.Information, "petabridge.cmd host bound to [{Endpoint}]")]
    public static partial void PbmListens(this ILogger log, IPEndPoint? endpoint);

    [LoggerMessage(1003, LogLevel.Information, "Palettes: {Palettes}")]
    public static partial void PalettesLoaded(this ILogger log, string palettes);

    [LoggerMessage(1004, LogLevel.Warning, "{Section}")]
    public static partial void SectionUnread(this ILogger log, string section);

    [LoggerMessage(1005, LogLevel.Warning, "The variable {Variable} has no effect: {Why}")]
    public static partial void VariableUnread(this ILogger log, string variable, string why);

    [LoggerMessage(1006, LogLevel.Warning, "The node waits for a port: {Port}")]
    public static partial void PortAwaited(this ILogger log, string port);

    [LoggerMessage(1009, LogLevel.Warning, "Setting has no effect: {Setting} is ignored, because {Why}")]
    public static partial void SettingHasNoEffect(this ILogger log, string setting, string why);
}
