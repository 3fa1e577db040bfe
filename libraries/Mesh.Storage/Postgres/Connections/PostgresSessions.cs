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

    /// <summary>How long an urgent statement waits for a session within the share.</summary>
    private static readonly TimeSpan UrgentWaitTimeout = TimeSpan.FromMilliseconds(250);

    // A caller takes a place in the share, and then a place in the pool. An extra session needs only the second place.
    private readonly FifoSemaphore _workPlaces = new(most, TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FifoSemaphore _places = new(most, TaskCreationOptions.RunContinuationsAsynchronously);

    // One for each session that is idle.
    private readonly FifoSemaphore _idlePlaces = new(0, TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _capacity = most;
    private readonly Lock _lock = new();
    private readonly List<PostgresSession> _idle = []; // a stack: the server process of the last one used has warm caches
    private int _clearings;
    private long _refused; // when the server allowed no more

    // Guarded by the lock.
    private int _share = most;
    private int _workLimit = most; // the size of _workPlaces
    private int _longOperations;
    private int _extraSessions;
    private int _openSessions;

    /// <summary>Closes the connections that have returned to Npgsql's pool, which would otherwise keep them open.</summary>
    public Action? CloseReturned { get; init; }

    /// <summary>Returns a session, which the caller disposes. Where there may be no more of them, callers take turns.</summary>
    /// <exception cref="DatabaseException">There is none.</exception>
    public async Task<PostgresSession> TakeAsync(SessionUse use, CancellationToken cancellation)
    {
        if (use == SessionUse.Urgent && !await TakeUrgentPlaceAsync().ConfigureAwait(false))
        {
            use = SessionUse.Extra;
        }

        CountUse(use, 1);
        var hasWorkPlace = use == SessionUse.Urgent;
        var hasPlace = false;
        try
        {
            if (use is SessionUse.Statement or SessionUse.LongOperation)
            {
                await TakePlaceAsync(_workPlaces, cancellation).ConfigureAwait(false);
                hasWorkPlace = true;
            }

            await TakePlaceAsync(_places, cancellation).ConfigureAwait(false);
            hasPlace = true;
            var session = await FindAsync(cancellation).ConfigureAwait(false);
            session.Use = use;
            return session;
        }
        catch
        {
            CountUse(use, -1);
            Release(hasPlace, hasWorkPlace);
            throw;
        }
    }

    /// <summary>Sets how many sessions the statements may use, within the size of the pool.</summary>
    public void SetShare(int share)
    {
        lock (_lock)
        {
            _share = share;
            UpdateWorkLimit();
        }
    }

    /// <summary>Closes the idle connections above the share. The connections in use follow when they come back.</summary>
    public async ValueTask ShrinkAsync()
    {
        await CloseAboveShareAsync().ConfigureAwait(false);
        CloseReturned?.Invoke(); // Npgsql may still have the connections of expired sessions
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

    private static async ValueTask TakePlaceAsync(FifoSemaphore places, CancellationToken cancellationToken)
    {
        if (!await places.TakeAsync(cancellationToken).ConfigureAwait(false))
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    private async Task<bool> TakeUrgentPlaceAsync()
    {
        using var timeout = new CancellationTokenSource(UrgentWaitTimeout);
        return await _workPlaces.TakeAsync(isUrgent: true, timeout.Token).ConfigureAwait(false);
    }

    private void Release(bool hasPlace, bool hasWorkPlace)
    {
        if (hasPlace)
        {
            _places.Release();
        }

        if (hasWorkPlace)
        {
            _workPlaces.Release();
        }
    }

    private void CountUse(SessionUse use, int change)
    {
        if (use is SessionUse.Statement or SessionUse.Urgent)
        {
            return;
        }

        lock (_lock)
        {
            _longOperations += use == SessionUse.LongOperation ? change : 0;
            _extraSessions += use == SessionUse.Extra ? change : 0;
            UpdateWorkLimit();
        }
    }

    private void UpdateWorkLimit()
    {
        var limit = Math.Min(_share + _longOperations, _capacity);
        _workPlaces.AddPlaces(limit - _workLimit);
        _workLimit = limit;
    }

    private async ValueTask CloseAboveShareAsync()
    {
        while (RemoveAboveShare() is { } session)
        {
            overdue.Remove(session);
            await session.CloseAsync().ConfigureAwait(false);
            CloseReturned?.Invoke();
        }
    }

    private PostgresSession? RemoveAboveShare()
    {
        lock (_lock)
        {
            if (_openSessions <= _share + _longOperations + _extraSessions || !_idlePlaces.TryTake())
            {
                return null;
            }

            var oldest = _idle[0];
            _idle.RemoveAt(0);
            _openSessions--;
            return oldest;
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
        var session = new PostgresSession(connection, used => ReturnAsync(used, isCurrent: clearings == Volatile.Read(ref _clearings)))
        {
            PrepareLimit = overdue.Limit,
        };
        overdue.Add(session);
        lock (_lock)
        {
            _openSessions++;
        }

        return session;
    }

    private async ValueTask ReturnAsync(PostgresSession session, bool isCurrent)
    {
        var use = session.Use; // the next caller overwrites it
        if ((session.IsOpen && isCurrent ? Keep(session) : session) is { } surplus)
        {
            await CloseAsync(surplus).ConfigureAwait(false);
        }

        CountUse(use, -1);
        if (use != SessionUse.Extra) // an extra session stays open until other work moves again
        {
            await CloseAboveShareAsync().ConfigureAwait(false);
        }

        Release(hasPlace: true, hasWorkPlace: use != SessionUse.Extra);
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
        lock (_lock)
        {
            _openSessions--;
        }

        overdue.Remove(session);
        return session.CloseAsync();
    }
}
