using Mesh.Configuration;
using Mesh.Contracts;
using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>
/// Counts a service's abandoned handlers, which ignored their cancellation, limits them to <c>concurrency</c>, and logs them at
/// intervals. Thread-safe.
/// </summary>
internal sealed class AbandonedHandlers(ServiceDefinition service, ILogger log)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private int _count; // still running
    private int _unlogged;
    private TimeSpan? _loggedAt; // only accessed when logging

    /// <summary>The answer to their callers, who no longer wait.</summary>
    public static AttemptReply Answer { get; } = new(
        Outcome.Unknown,
        Reason.DeadlineExceeded,
        default,
        "the handler kept running after the deadline, and Mesh stopped waiting for it. The handler may still complete.");

    /// <summary>Whether no more may be abandoned: so many hang that waiting for a place is pointless.</summary>
    public bool IsFull => Volatile.Read(ref _count) >= service.Concurrency;

    public bool TryCount()
    {
        if (Interlocked.Increment(ref _count) > service.Concurrency)
        {
            Interlocked.Decrement(ref _count);
            return false;
        }

        Interlocked.Increment(ref _unlogged);
        return true;
    }

    public void Uncount() => Interlocked.Decrement(ref _count);

    /// <summary>Logs one line for all handlers abandoned since the last one.</summary>
    public void LogNew(TimeSpan now, bool lacksProcessor)
    {
        if (Volatile.Read(ref _unlogged) == 0 || now - _loggedAt < LogInterval)
        {
            return;
        }

        _loggedAt = now;
        var count = Interlocked.Exchange(ref _unlogged, 0);
        if (lacksProcessor)
        {
            log.RequestsStarved(service.Name);
        }
        else
        {
            log.HandlersGivenUp(count, service.Name, Volatile.Read(ref _count));
        }
    }
}
