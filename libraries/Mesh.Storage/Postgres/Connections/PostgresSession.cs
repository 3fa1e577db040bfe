using System.Diagnostics;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>An open connection, and the statement that it runs: one at a time. Each is a transaction of its own.</summary>
internal sealed class PostgresSession : IAsyncDisposable
{
    private readonly Func<PostgresSession, ValueTask> _release;
    private volatile IDisposable? _running; // a command or a batch
    private long _began; // its start
    private bool _isUnconfirmed;
    private volatile Task _cancellation = Task.CompletedTask;

    /// <param name="connection">It is open, and belongs to the session from then on.</param>
    /// <param name="release">Takes the session back when it is disposed.</param>
    public PostgresSession(NpgsqlConnection connection, Func<PostgresSession, ValueTask> release)
    {
        (Connection, _release) = (connection, release);
        connection.Notice += OnNotice;
    }

    /// <summary>The connection, for what takes more than one statement.</summary>
    public NpgsqlConnection Connection { get; }

    /// <summary>How long the server may take to prepare a statement, which never waits for a standby.</summary>
    public TimeSpan PrepareLimit { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Since when it is idle: a timestamp of <see cref="Stopwatch"/>.</summary>
    public long IdleSince { get; set; }

    /// <summary>The purpose for which the session was last taken.</summary>
    public SessionUse Use { get; set; }

    /// <summary>Whether the connection is open, as far as Npgsql knows.</summary>
    public bool IsOpen => Connection.State == System.Data.ConnectionState.Open;

    /// <summary>Runs a statement that is prepared once for each connection, and returns what is read from its rows.</summary>
    /// <param name="sql">The statement.</param>
    /// <param name="parameters">Adds its parameters.</param>
    /// <param name="read">Reads its rows.</param>
    /// <param name="seconds">When it is cancelled; 0 leaves that to <see cref="OverdueStatements"/>.</param>
    public async Task<T> RunAsync<T>(
        string sql, Action<NpgsqlParameterCollection> parameters, Func<NpgsqlDataReader, Task<T>> read, int seconds)
    {
        await using var command = new NpgsqlCommand(sql, Connection) { CommandTimeout = 0 };
        parameters(command.Parameters);
        await Cancellations.RunWithinAsync(PrepareLimit, command.PrepareAsync).ConfigureAwait(false);
        Begin(command);
        try
        {
            return await LimitAsync(ExecuteAsync(), seconds).ConfigureAwait(false);
        }
        finally
        {
            await EndAsync().ConfigureAwait(false);
        }

        async Task<T> ExecuteAsync()
        {
            await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
            return await ReadAsync(rows, read).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Does the same behind a pooler, which may use another connection to PostgreSQL for each transaction: nothing is prepared, and the
    /// settings are those of the transaction.
    /// </summary>
    /// <inheritdoc cref="RunAsync{T}"/>
    public async Task<T> RunPooledAsync<T>(
        string sql, Action<NpgsqlParameterCollection> parameters, Func<NpgsqlDataReader, Task<T>> read, int seconds)
    {
        await using var batch = new NpgsqlBatch(Connection) { Timeout = 0 };
        var command = new NpgsqlBatchCommand(sql);
        parameters(command.Parameters);
        batch.BatchCommands.Add(new NpgsqlBatchCommand(PostgresStatements.SettingsOfTransaction));
        batch.BatchCommands.Add(command);
        Begin(batch);
        try
        {
            return await LimitAsync(ExecuteAsync(), seconds).ConfigureAwait(false);
        }
        finally
        {
            await EndAsync().ConfigureAwait(false);
        }

        async Task<T> ExecuteAsync()
        {
            await using var rows = await batch.ExecuteReaderAsync().ConfigureAwait(false);
            await rows.NextResultAsync().ConfigureAwait(false);
            return await ReadAsync(rows, read).ConfigureAwait(false);
        }
    }

    /// <summary>Runs two statements in one round trip. The second has its own transaction, and runs only if the first commits.</summary>
    /// <remarks>
    /// <c>begin</c> turns the running implicit transaction into one that <c>commit</c> can end. It follows the first statement, so that an
    /// error in that statement leaves no transaction open. There is only one Sync message, so a pooler sees a single request.
    /// </remarks>
    /// <exception cref="DatabaseException">The first statement may have committed, and the session must not be used again.</exception>
    public async Task<(TFirst, TSecond)> RunPipelineAsync<TFirst, TSecond>(
        SqlStatement<TFirst> first, SqlStatement<TSecond> second, bool isPooled)
    {
        await using var batch = new NpgsqlBatch(Connection) { Timeout = 0 };
        Add(first);
        batch.BatchCommands.Add(new NpgsqlBatchCommand("begin"));
        batch.BatchCommands.Add(new NpgsqlBatchCommand("commit"));
        Add(second);
        if (!isPooled)
        {
            await Cancellations.RunWithinAsync(PrepareLimit, batch.PrepareAsync).ConfigureAwait(false);
        }

        var mayHaveCommitted = false;
        Begin(batch);
        try
        {
            await using var rows = await batch.ExecuteReaderAsync().ConfigureAwait(false);
            await SkipSettingsAsync(rows).ConfigureAwait(false);
            var firstResult = await first.ReadAsync(rows).ConfigureAwait(false);
            mayHaveCommitted = true;
            await rows.NextResultAsync().ConfigureAwait(false); // Npgsql skips the statements without columns
            await SkipSettingsAsync(rows).ConfigureAwait(false);
            return (firstResult, await ReadAsync(rows, second.ReadAsync).ConfigureAwait(false));
        }
        catch (Exception failure) when (mayHaveCommitted && IsOpen && failure is not DatabaseException)
        {
            await CloseAsync().ConfigureAwait(false); // a cancellation between begin and commit leaves a failed transaction open
            throw PostgresFaults.PipelineFailed(failure);
        }
        catch (PostgresException failure) when (mayHaveCommitted)
        {
            throw new NpgsqlException("an error has closed the connection", failure); // not even "disk full" proves a rollback here
        }
        finally
        {
            await EndAsync().ConfigureAwait(false);
        }

        void Add<T>(SqlStatement<T> statement)
        {
            if (isPooled)
            {
                batch.BatchCommands.Add(new NpgsqlBatchCommand(PostgresStatements.SettingsOfTransaction));
            }

            var command = new NpgsqlBatchCommand(statement.Sql);
            statement.AddParameters(command.Parameters);
            batch.BatchCommands.Add(command);
        }

        Task SkipSettingsAsync(NpgsqlDataReader rows) => isPooled ? rows.NextResultAsync() : Task.CompletedTask;
    }

    /// <summary>Runs a batch whose rows are not needed.</summary>
    public async Task RunAsync(NpgsqlBatch batch)
    {
        Begin(batch);
        try
        {
            await using var rows = await batch.ExecuteReaderAsync().ConfigureAwait(false);
            await ReadAsync(rows, static _ => Task.FromResult(true)).ConfigureAwait(false);
        }
        finally
        {
            await EndAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Stops observing a connection that belongs to the application.</summary>
    public void Detach() => Connection.Notice -= OnNotice;

    /// <summary>Whether its statement has been under way for so long.</summary>
    public bool HasRunFor(TimeSpan time) => _running is not null && Stopwatch.GetElapsedTime(Volatile.Read(ref _began)) >= time;

    /// <summary>Cancels its statement, and breaks the connection off if that does not help. It may take seconds.</summary>
    public Task CancelAsync()
    {
        var statement = _running;
        return _cancellation = Cancellations.RunAsync(() => Cancel(statement));
    }

    /// <summary>Returns the connection to Npgsql's pool, which closes it if it is lost.</summary>
    public ValueTask CloseAsync() => Connection.DisposeAsync();

    /// <summary>Gives the session back, for others to use.</summary>
    public ValueTask DisposeAsync() => _release(this);

    private static void Cancel(IDisposable? statement)
    {
        switch (statement)
        {
            case NpgsqlCommand command:
                command.Cancel();
                break;
            case NpgsqlBatch batch:
                batch.Cancel();
                break;
        }
    }

    private Task<T> LimitAsync<T>(Task<T> running, int seconds) =>
        seconds == 0 ? running : running.CancelAfterAsync(TimeSpan.FromSeconds(seconds), () => Cancel(_running));

    /// <summary>Waits for a cancellation that is still on its way, which the next statement would wait for synchronously.</summary>
    private async ValueTask EndAsync()
    {
        _running = null;
        await _cancellation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void OnNotice(object sender, NpgsqlNoticeEventArgs notice) =>
        _isUnconfirmed |= PostgresFaults.EndsWaitForStandby(notice.Notice);

    private void Begin(IDisposable statement)
    {
        _isUnconfirmed = false;
        Volatile.Write(ref _began, Stopwatch.GetTimestamp());
        _running = statement;
    }

    private async Task<T> ReadAsync<T>(NpgsqlDataReader rows, Func<NpgsqlDataReader, Task<T>> read)
    {
        var result = await read(rows).ConfigureAwait(false);

        // The transaction ends after the last row, so an error or a notice may still come. Closing the reader would hide a cancellation.
        while (await rows.NextResultAsync().ConfigureAwait(false))
        {
        }

        return _isUnconfirmed ? throw PostgresFaults.Unconfirmed() : result;
    }
}
