using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>
/// A connection for questions about the server itself. It stays open, so that it is there when requests use all others, or when the server
/// allows no more.
/// </summary>
/// <param name="connect">Opens a connection that belongs to nobody else.</param>
/// <param name="onLost">Called when it is found to be lost.</param>
internal sealed class ReservedConnection(Func<CancellationToken, Task<NpgsqlConnection>> connect, Action onLost) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private NpgsqlConnection? _connection;
    private volatile bool _isDisposed;

    /// <summary>
    /// Asks something: one after the other. If the connection is found to be lost, the question is asked again on a new one.
    /// </summary>
    public async Task<T> AskAsync<T>(Func<NpgsqlConnection, Task<T>> ask, CancellationToken giveUp)
    {
        await _turn.WaitAsync(giveUp).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (IsLost)
            {
                await CloseAsync().ConfigureAwait(false);
            }

            var isNew = _connection is null;
            try
            {
                return await ask(_connection ??= await connect(giveUp).ConfigureAwait(false)).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is NpgsqlException or InvalidOperationException && !isNew && IsLost)
            {
                await CloseAsync().ConfigureAwait(false);
                return await ask(_connection = await connect(giveUp).ConfigureAwait(false)).ConfigureAwait(false);
            }
        }
        finally
        {
            if (IsLost)
            {
                await CloseAsync().ConfigureAwait(false);
            }

            _turn.Release();
            await CloseIfDisposedAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Runs an action while this connection runs no statement.</summary>
    public async Task RunExclusivelyAsync(Func<Task> action, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await action().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
            await CloseIfDisposedAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Gives it away if it is open. The next question opens another one.</summary>
    public async Task<NpgsqlConnection?> TakeAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            if (IsLost)
            {
                await CloseAsync().ConfigureAwait(false);
            }

            var connection = _connection;
            _connection = null;
            return connection;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Closes the connection. If a statement is running, its caller closes the connection afterward: Npgsql does not support concurrent use,
    /// and closing a connection that another thread reads can block forever.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await CloseIfDisposedAsync().ConfigureAwait(false);
    }

    private bool IsLost => _connection is { State: not System.Data.ConnectionState.Open };

    private async Task CloseIfDisposedAsync()
    {
        if (!_isDisposed || !await _turn.WaitAsync(TimeSpan.Zero).ConfigureAwait(false))
        {
            return;
        }

        try
        {
            await CloseAsync().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task CloseAsync()
    {
        if (IsLost)
        {
            onLost();
        }

        if (_connection is { } connection)
        {
            _connection = null;
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }
}
