using System.Diagnostics;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>
/// The sessions of requests. They stay here while they are idle: once the server has refused a connection, Npgsql's pool closes all that
/// come back to it, and others take their places.
/// </summary>
/// <param name="connect">Opens a connection, or throws a <see cref="DatabaseException"/>.</param>
/// <param name="onLost">Called when the idle ones have all been lost: the server may be another one, with older data.</param>
/// <param name="overdue">Monitors all sessions.</param>
/// <param name="most">How many there may be.</param>
/// <param name="idleLifetime">How long a surplus session may be idle.</param>
internal sealed class PostgresSessions(
    Func<CancellationToken, Task<NpgsqlConnection>> connect, Action onLost, OverdueStatements overdue, int most, TimeSpan idleLifetime)
{
    /// <summary>How long to wait for a session that others use before the server is asked for one more.</summary>
    private static readonly TimeSpan SessionWaitTimeout = TimeSpan.FromSeconds(2);

    private readonly FifoSemaphore _places = new(most, TaskCreationOptions.RunContinuationsAsynchronously);

    // One for each session that is idle.
    private readonly FifoSemaphore _idlePlaces = new(0, TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _capacity = most;
    private readonly Lock _lock = new();
    private readonly List<PostgresSession> _idle = []; // a stack: the server process of the last one used has warm caches
    private int _clearings;
    private long _refused; // when the server allowed no more

    /// <summary>Returns a session, which the caller disposes. Where there may be no more of them, callers take turns.</summary>
    /// <exception cref="DatabaseException">There is none.</exception>
    public async Task<PostgresSession> TakeAsync(CancellationToken cancellation)
    {
        if (!await _places.TakeAsync(cancellation).ConfigureAwait(false))
        {
            throw new OperationCanceledException(cancellation);
        }

        try
        {
            return await FindAsync(cancellation).ConfigureAwait(false);
        }
        catch
        {
            _places.Release();
            throw;
        }
    }

    /// <summary>Returns all of them to Npgsql's pool, which closes those that are lost. Those in use follow when they come back.</summary>
    public async Task ClearAsync()
    {
        Interlocked.Increment(ref _clearings);
        while (_idlePlaces.TryTake())
        {
            await CloseAsync(TakeLast()).ConfigureAwait(false);
        }
    }

    /// <summary>Runs an action while no session is in use, and all connections are in Npgsql's pool.</summary>
    public async Task RunExclusivelyAsync(Func<Task> action, CancellationToken cancellationToken)
    {
        var taken = 0;
        try
        {
            while (taken < _capacity && await _places.TakeAsync(cancellationToken).ConfigureAwait(false))
            {
                taken++;
            }

            cancellationToken.ThrowIfCancellationRequested();
            await ClearAsync().ConfigureAwait(false);
            await action().ConfigureAwait(false);
        }
        finally
        {
            for (; taken > 0; taken--)
            {
                _places.Release();
            }
        }
    }

    private async Task<PostgresSession> FindAsync(CancellationToken cancellation)
    {
        for (var isFull = !overdue.IsEmpty && Stopwatch.GetElapsedTime(Volatile.Read(ref _refused)) < SessionWaitTimeout; ; isFull = true)
        {
            var hasLost = false;
            while (_idlePlaces.TryTake() || (isFull && await WaitAsync(cancellation).ConfigureAwait(false)))
            {
                var session = TakeLast();
                if (session.IsOpen)
                {
                    return session;
                }

                hasLost = true;
                await CloseAsync(session).ConfigureAwait(false);
            }

            if (hasLost)
            {
                onLost();
            }

            try
            {
                return await OpenAsync(cancellation).ConfigureAwait(false);
            }
            catch (DatabaseException refusal) when (PostgresFaults.IsFull(refusal))
            {
                Volatile.Write(ref _refused, Stopwatch.GetTimestamp());
                if (isFull || overdue.IsEmpty)
                {
                    throw;
                }
            }
        }
    }

    /// <summary>Waits until a session is idle; false if that takes too long.</summary>
    private async Task<bool> WaitAsync(CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(SessionWaitTimeout);
        return await _idlePlaces.TakeAsync(timeout.Token).ConfigureAwait(false);
    }

    private async Task<PostgresSession> OpenAsync(CancellationToken cancellation)
    {
        var clearings = Volatile.Read(ref _clearings);
        var connection = await connect(cancellation).ConfigureAwait(false);
        var session = new PostgresSession(connection, used => ReturnAsync(used, isCurrent: clearings == Volatile.Read(ref _clearings)));
        overdue.Add(session);
        return session;
    }

    private async ValueTask ReturnAsync(PostgresSession session, bool isCurrent)
    {
        if ((session.IsOpen && isCurrent ? Keep(session) : session) is { } surplus)
        {
            await CloseAsync(surplus).ConfigureAwait(false);
        }

        _places.Release();
    }

    /// <summary>Keeps a session for the next caller. Returns one that nobody has needed for long, or null.</summary>
    private PostgresSession? Keep(PostgresSession session)
    {
        session.IdleSince = Stopwatch.GetTimestamp();
        overdue.Add(session); // again, if it was away for long
        lock (_lock)
        {
            _idle.Add(session);
            if (_idle is [var oldest, _, ..] && Stopwatch.GetElapsedTime(oldest.IdleSince) > idleLifetime)
            {
                _idle.RemoveAt(0);
                return oldest;
            }
        }

        _idlePlaces.Release();
        return null;
    }

    private PostgresSession TakeLast()
    {
        lock (_lock)
        {
            var session = _idle[^1];
            _idle.RemoveAt(_idle.Count - 1);
            return session;
        }
    }

    private ValueTask CloseAsync(PostgresSession session)
    {
        overdue.Remove(session);
        return session.CloseAsync();
    }
}
