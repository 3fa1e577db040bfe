using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Telemetry;

/// <summary>
/// A log for recurring events: logs the same event of the same subject once in 10 s, and then reports how
/// many like it were suppressed. Thread-safe.
/// </summary>
/// <remarks>
/// Not for events that must always be logged, nor for changes of a state, of which the last
/// could be suppressed: see <see cref="IsDue"/>.
/// </remarks>
internal sealed class ThrottledLog(ILogger log, TimeProvider clock)
{
    /// <summary>How long repeated events are suppressed.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>How many subjects of one event are logged within that time; the others are counted.</summary>
    internal const int MostSubjects = 20;

    private readonly ExceptionSafeLogger _log = new(log);
    private readonly RepeatFilter _repeats = new(clock, Pause, MostSubjects);

    /// <summary>Logs nothing.</summary>
    internal static ThrottledLog None { get; } = new(NullLogger.Instance, TimeProvider.System);

    /// <summary>Returns the log for events about one subject: a peer, an address, a service.</summary>
    public ILogger Of(string subject) => new Subject(_log, _repeats, subject);

    /// <summary>
    /// Returns whether an event would be logged. Code that reports a state checks this,
    /// and reports later what would be suppressed.
    /// </summary>
    public bool IsDue(int eventId, string subject) => _repeats.IsDue(eventId, subject);

    /// <inheritdoc cref="RepeatFilter.Clear"/>
    public void Clear() => _repeats.Clear();

    private sealed class Subject(ILogger log, RepeatFilter repeats, string subject) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => log.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!repeats.Allows(eventId.Id, subject, out var omitted))
            {
                return;
            }

            if (omitted == 0)
            {
                log.Log(logLevel, eventId, state, exception, formatter);
            }
            else
            {
                log.Log(
                    logLevel,
                    eventId,
                    new SuppressedEvents(formatter(state, exception), state as IEnumerable<KeyValuePair<string, object?>> ?? [], omitted),
                    exception,
                    static (omission, _) => omission.ToString());
            }
        }
    }
}
