using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Formats a log line: as on the node's console for people, as JSON for programs.</summary>
internal static class LogLineOutput
{
    public static Output Of(LogLine line, string node) => new(
        new JsonObject
        {
            ["time"] = UtcText.Iso(line.Time),
            ["level"] = line.Level.ToString().ToLowerInvariant(),
            ["source"] = line.Source,
            ["message"] = line.Message,
            ["exception"] = line.Exception,
        },
        [
            Output.LineOf(
                new OutputSpan($"{UtcText.Clock(line.Time)} ", Tone.Faint),
                new OutputSpan(line.ShortLevel, ToneOf(line.Level)),
                $" {node} {line.Said}"),
        ]);

    private static Tone ToneOf(LogLevel level) => level switch
    {
        LogLevel.Critical or LogLevel.Error => Tone.Bad,
        LogLevel.Warning => Tone.Doubtful,
        LogLevel.Information => Tone.Plain,
        _ => Tone.Faint,
    };
}
