using System.Collections.Concurrent;

namespace Mesh.Storage.Postgres;

/// <summary>
/// Cancels statements that get no answer, since their connection or their server may be gone; but none while commits wait for a standby.
/// Cancelling such a commit would not undo it: it would be visible to all, and lost in a failover.
/// </summary>
/// <remarks>PostgreSQL itself ends what takes long (<c>statement_timeout</c>), but not the wait for a standby.</remarks>
internal sealed class OverdueStatements : IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<PostgresSession, bool> _sessions = new();
    private readonly TimeSpan _limit;
    private readonly Func<Task<bool>> _mayWaitAsync;
    private readonly ITimer _timer;
    private int _isChecking;

    /// <param name="limit">How long a statement may take; zero is without end.</param>
    /// <param name="mayWaitAsync">Asks the server whether commits wait for a standby.</param>
    public OverdueStatements(TimeSpan limit, Func<Task<bool>> mayWaitAsync)
    {
        (_limit, _mayWaitAsync) = (limit, mayWaitAsync);
        using var isolated = ExecutionContext.IsFlowSuppressed() ? default : ExecutionContext.SuppressFlow();
        var pace = limit == TimeSpan.Zero ? Timeout.InfiniteTimeSpan : Pace;
        _timer = TimeProvider.System.CreateTimer(_ => _ = CancelOverdueAsync(), null, pace, pace);
    }

    /// <summary>How long a statement may take, which may be <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
    public TimeSpan Limit => _limit == TimeSpan.Zero ? Timeout.InfiniteTimeSpan : _limit;

    /// <summary>Whether there are no sessions.</summary>
    public bool IsEmpty => _sessions.IsEmpty;

    /// <summary>Starts to monitor a session.</summary>
    public void Add(PostgresSession session) => _sessions[session] = true;

    /// <summary>Stops monitoring a session.</summary>
    public void Remove(PostgresSession session) => _sessions.TryRemove(session, out _);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private async Task CancelOverdueAsync()
    {
        if (Interlocked.Exchange(ref _isChecking, 1) == 1)
        {
            return;
        }

        try
        {
            if (_sessions.Any(session => session.Key.HasRunFor(_limit)) && !await _mayWaitAsync().ConfigureAwait(false))
            {
                await Task.WhenAll(_sessions.Keys.Where(session => session.HasRunFor(_limit)).Select(session => session.CancelAsync()))
                    .ConfigureAwait(false);
            }
        }
        finally
        {
            Volatile.Write(ref _isChecking, 0);
        }
    }
}
