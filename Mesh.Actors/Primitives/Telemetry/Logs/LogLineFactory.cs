using System.Net.Sockets;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace Mesh.Telemetry;

/// <summary>Creates log lines from events. Suppresses events without information, and redacts secrets. Thread-safe.</summary>
/// <remarks>
/// Akka's remoting warns at each attempt that a node can't be reached, and tries absent seeds for as long as they are absent. So
/// the same warning from Akka is logged once a minute, and none about absent nodes while this one is new: nodes that are started together
/// don't listen at the same moment. What lasts is logged later.
/// </remarks>
internal sealed partial class LogLineFactory(TimeProvider clock)
{
    /// <summary>The source of everything that Akka logs.</summary>
    public const string Akka = "Akka";

    private const string AkkaCategory = "Akka.Actor.ActorSystem";
    private const int MaxAkkaWarnings = 100;

    private static readonly TimeSpan AkkaPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan OthersStartWithin = TimeSpan.FromSeconds(15);

    private readonly long _began = clock.GetTimestamp();
    private readonly RepeatFilter _akkaRepeats = new(clock, AkkaPause, MaxAkkaWarnings);

    /// <summary>Returns the line of an event; null if the event is suppressed.</summary>
    public LogLine? Of(LogLevel level, string category, string message, Exception? exception, EventId id = default)
    {
        message = Redaction.Of(message);
        if (category != AkkaCategory)
        {
            return new(clock.GetUtcNow(), level, category, message, exception is null ? null : Redaction.Of(exception.ReadAll()))
            {
                EventId = id.Id,
            };
        }

        if (level == LogLevel.Warning && IsAbsentNode(message) && clock.GetElapsedTime(_began) < OthersStartWithin)
        {
            return null;
        }

        var text = AkkaPrefix().Replace(message, string.Empty);
        text = level == LogLevel.Warning ? FirstLine(text) : text;
        var omitted = 0;
        return IsLostAssociation(exception) || (level >= LogLevel.Warning && !_akkaRepeats.Allows((int)level, text, out omitted))
            ? null
            : new(clock.GetUtcNow(), level, Akka, SuppressedEvents.Text(text, omitted), null) { EventId = id.Id };
    }

    /// <summary>Akka has the exception only in its text. Other causes, such as a certificate, don't pass by themselves.</summary>
    private static bool IsAbsentNode(string message) =>
        message.Contains("Tried to associate with unreachable", StringComparison.Ordinal)
        && message.Contains(nameof(SocketException), StringComparison.Ordinal);

    /// <summary>Akka's warnings contain stack traces of failures that are no bugs, such as an absent peer.</summary>
    private static string FirstLine(string text) => text.AsSpan().IndexOfAny('\r', '\n') is var end and > 0 ? text[..end] : text;

    /// <summary>
    /// Akka's remoting closes a connection by failing: it logs an error with a stack trace for each node that leaves gracefully.
    /// Its warning at the same moment is enough.
    /// </summary>
    private static bool IsLostAssociation(Exception? exception) =>
        exception?.GetType().FullName?.StartsWith("Akka.Remote.Endpoint", StringComparison.Ordinal) == true;

    /// <summary>Level, time and thread, which Akka puts before its text: a line has them already.</summary>
    [GeneratedRegex(@"^\[[A-Z]+\]\[[^\]]*\]\[Thread \d+\]")]
    private static partial Regex AkkaPrefix();
}
