using Mesh.Primitives;
using Microsoft.Extensions.Logging;

namespace Mesh.Configuration;

/// <summary>The logging settings (<c>mesh.log</c>).</summary>
/// <param name="Kept">The number of log lines that the node keeps in memory, from 0 to 100,000.</param>
/// <param name="IsJson">Whether the node writes its log as JSON objects instead of plain text.</param>
internal sealed record LogOptions(int Kept, bool IsJson)
{
    /// <summary>The minimum level of the events that the node logs.</summary>
    public LogLevel Level { get; init; } = LogLevel.Information;

    /// <remarks>In a container only programs read the log, so the format <c>auto</c> means JSON there.</remarks>
    public static LogOptions Read(SettingsReader settings, bool isContainer)
    {
        var kept = settings.Number("mesh.log.kept", 0, 100_000);
        var format = settings.Choice("mesh.log.format", ["auto", "text", "json"]);
        return new(kept, IsJson: format == "json" || (format == "auto" && isContainer))
        {
            Level = settings.Choice("mesh.log.level", ["debug", "info", "warn", "error"]) switch
            {
                "debug" => LogLevel.Debug,
                "warn" => LogLevel.Warning,
                "error" => LogLevel.Error,
                _ => LogLevel.Information,
            },
        };
    }
}
