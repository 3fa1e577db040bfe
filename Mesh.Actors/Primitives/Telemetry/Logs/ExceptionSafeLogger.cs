using Microsoft.Extensions.Logging;

namespace Mesh.Telemetry;

/// <summary>
/// Keeps an exception that cannot be formatted from failing the code that logs it. That code has yet to count an attempt, or to answer a
/// caller. Thread-safe.
/// </summary>
internal sealed class ExceptionSafeLogger(ILogger log) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => log.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (exception is null)
        {
            log.Log(logLevel, eventId, state, exception, formatter);
        }
        else if (!exception.IsPrintable() || !TryLog(exception))
        {
            TryLog(new UnprintableException(exception.ReadAll()));
        }

        bool TryLog(Exception logged)
        {
            try
            {
                log.Log(logLevel, eventId, state, logged, formatter);
                return true;
            }
            catch (Exception) // a provider may read any property of the exception, and there is no other log for its failure
            {
                return false;
            }
        }
    }

    /// <summary>Stands in for an exception, and has that exception's readable parts as its message.</summary>
    private sealed class UnprintableException(string text) : Exception(text);
}
