using System.Collections.Immutable;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Arguments that filter log lines, shared by <c>log peek</c> and <c>log tail</c>.</summary>
internal static class LogFilterArguments
{
    internal const string Wanted = "debug, information, warning, error or critical";

    internal static ImmutableArray<string> Levels { get; } = ["debug", "information", "warning", "error", "critical"];

    public static ImmutableArray<ArgumentDefinition> All { get; } =
    [
        ArgumentDefinition.Switch("level", "show only this level and higher levels", null, "-l", "--level") with
        {
            Hints = Levels,
        },
        ArgumentDefinition.Switch("source", "show only sources with this prefix, ignoring case", null, "-s", "--source") with
        {
            Hints = ["Mesh", "Akka"],
        },
        ArgumentDefinition.Switch("text", "show only lines that contain this text, ignoring case", null, "-g", "--grep"),
    ];

    public static LogFilter Read(CommandArguments arguments) => new(
        arguments.Value("level") is { } level ? LevelOf("-l", level) : LogLevel.Trace,
        arguments.Value("source"),
        arguments.Value("text"));

    /// <summary>Reads a level: by .NET's name, or by a short one that appears in the log.</summary>
    /// <exception cref="CommandFailedException">There is no such level.</exception>
    internal static LogLevel LevelOf(string label, string word) => word.ToLowerInvariant() switch
    {
        "trace" => LogLevel.Trace,
        "debug" or "dbg" => LogLevel.Debug,
        "information" or "info" or "inf" => LogLevel.Information,
        "warning" or "warn" or "wrn" => LogLevel.Warning,
        "error" or "err" => LogLevel.Error,
        "critical" or "crit" or "fatal" => LogLevel.Critical,
        _ => throw new CommandFailedException($"{label} is \"{word}\"; it must be {Wanted}."),
    };
}
