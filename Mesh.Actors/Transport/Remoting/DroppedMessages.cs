using Akka.Event;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>
/// Counts messages from other systems that could not be read or were not for this one, and logs them throttled, instead of Akka's
/// line and stack trace for each. Thread-safe.
/// </summary>
internal sealed class DroppedMessages(ILogger log, TimeProvider clock) : LogFilterBase
{
    private const int MaxText = 200;

    private readonly ThrottledLog _log = new(log, clock);
    private long _count;

    /// <summary>Number of dropped messages.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <inheritdoc/>
    public override LogFilterType FilterType => LogFilterType.Source; // decided without the text, which the sender controls

    /// <inheritdoc/>
    public override LogFilterDecision ShouldKeepMessage(LogEvent content, string? expandedMessage = null)
    {
        if (content.Message is not LogMessage message || !IsDrop(message.Format))
        {
            return LogFilterDecision.NoDecision;
        }

        Interlocked.Increment(ref _count);
        var at = Plain(content.LogSource);
        var what = string.Join(", ", message.Parameters().Select(part => Plain($"{part}")).Where(part => part.Length > 0));
        _log.Of(at).MessageDropped(at, what);

        return LogFilterDecision.Drop;
    }

    /// <summary>Reports a selection whose path other nodes may not use.</summary>
    public void ReportSelection(string path)
    {
        Interlocked.Increment(ref _count);
        _log.Of(Plain(path)).SelectionDropped(Plain(path));
    }

    private static bool IsDrop(string format) =>
        format.StartsWith("Deserialization failed for message", StringComparison.Ordinal)
        || format.StartsWith("Dropping message [", StringComparison.Ordinal);

    /// <summary>Replaces characters that a terminal would interpret, and limits the length to a line.</summary>
    private static string Plain(string text) =>
        string.Concat(text.Take(MaxText).Select(letter => char.IsControl(letter) ? '?' : letter));
}
