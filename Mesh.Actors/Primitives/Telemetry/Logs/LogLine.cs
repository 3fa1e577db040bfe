using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Mesh.Telemetry;

/// <summary>One entry of the node's log, as the console and <c>pbm log</c> show it. Immutable.</summary>
/// <param name="Time">When it was logged.</param>
/// <param name="Level">The severity.</param>
/// <param name="Source">The logger's category; <c>Akka</c> for all of Akka's loggers.</param>
/// <param name="Message">The text; may have line breaks.</param>
/// <param name="Exception">The exception with its stack trace; null for none. Akka puts its own into the message.</param>
internal sealed record LogLine(DateTimeOffset Time, LogLevel Level, string Source, string Message, string? Exception)
{
    /// <summary>The id of the event; 0 for none.</summary>
    public int EventId { get; init; }

    /// <summary>The level in five characters.</summary>
    public string ShortLevel => Level switch
    {
        LogLevel.Critical => "fatal",
        LogLevel.Error => "error",
        LogLevel.Warning => "warn ",
        LogLevel.Information => "info ",
        _ => "debug",
    };

    /// <summary>Source, event id, message and exception on one line; line breaks become spaces.</summary>
    /// <remarks>This also prevents a message that contains user input from forging lines.</remarks>
    public string Said => $"{SourceAndId}: " + string.Join(' ', $"{Message} {Exception}".Split(
        ['\r', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    private string SourceAndId => EventId == 0 ? Source : string.Create(CultureInfo.InvariantCulture, $"{Source}[{EventId}]");

    /// <summary>Formats the whole line.</summary>
    public string Of(string node) => $"{UtcText.Clock(Time)} {ShortLevel} {node} {Said}";

    /// <summary>Returns the line with each text cut to a maximum length.</summary>
    public LogLine CutTo(int chars) => Message.Length <= chars && (Exception is null || Exception.Length <= chars)
        ? this
        : this with { Message = Cut(Message, chars), Exception = Exception is null ? null : Cut(Exception, chars) };

    private static string Cut(string text, int chars) => text.Length <= chars
        ? text
        : string.Create(CultureInfo.InvariantCulture, $"{text.AsSpan(0, chars)}... ({text.Length - chars:N0} characters truncated)");
}
