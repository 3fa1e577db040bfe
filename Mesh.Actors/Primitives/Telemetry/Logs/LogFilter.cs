using Microsoft.Extensions.Logging;

namespace Mesh.Telemetry;

/// <summary>Selects lines of the log.</summary>
/// <param name="Least">The lowest level.</param>
/// <param name="Source">The start of the source, in any case; null for all sources.</param>
/// <param name="Text">A text in the message or the exception, in any case; null for all lines.</param>
internal sealed record LogFilter(LogLevel Least = LogLevel.Trace, string? Source = null, string? Text = null)
{
    /// <summary>Matches all lines.</summary>
    public static LogFilter None { get; } = new();

    /// <summary>Whether a line matches.</summary>
    public bool Matches(LogLine line) =>
        line.Level >= Least
        && (Source is null || line.Source.StartsWith(Source, StringComparison.OrdinalIgnoreCase))
        && (Text is null || Has(line.Message, Text) || Has(line.Exception, Text));

    private static bool Has(string? where, string text) => where?.Contains(text, StringComparison.OrdinalIgnoreCase) == true;
}
