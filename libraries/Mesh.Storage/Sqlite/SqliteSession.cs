using System.Diagnostics;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Mesh.Storage.Sqlite;

/// <summary>One connection, used by one caller at a time. SQLite blocks its thread, so callers wait without one.</summary>
internal sealed class SqliteSession(SqliteConnection connection) : IDisposable
{
    /// <summary>Why a transaction has not begun.</summary>
    public const string Locked = "another process has locked the SQLite file for a transaction";

    /// <summary>How long a transaction waits for that of another process. One that is frozen inside of a transaction keeps it.</summary>
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The same for operators' commands and checks, whose first failure is reported.</summary>
    private static readonly TimeSpan LongBusyTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan BusyPollInterval = TimeSpan.FromMilliseconds(1); // SQLite has no queue for processes

    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<string, SqliteCommand> _commands = [];
    private bool? _isDurable;
    private volatile bool _isLocked;

    /// <summary>Whether the last transaction that was to begin found that of another process.</summary>
    public bool IsLocked => _isLocked;

    /// <summary>Runs something on the connection, on a thread of the pool.</summary>
    /// <param name="work">What to run.</param>
    /// <param name="giveUp">Ends the wait for those before it.</param>
    public async Task<T> RunAsync<T>(Func<SqliteSession, T> work, CancellationToken giveUp = default)
    {
        await _turn.WaitAsync(giveUp).ConfigureAwait(false);
        try
        {
            return await Task.Run(() => work(this)).ConfigureAwait(false);
        }
        catch (SqliteException fault)
        {
            throw SqliteFaults.Explain(fault);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Runs several queries against one snapshot of the file.</summary>
    public Task<T> ReadAsync<T>(Func<SqliteSession, T> work) => RunAsync(session =>
    {
        Execute("begin");
        try
        {
            return work(session);
        }
        finally
        {
            RollBack();
        }
    });

    /// <summary>Runs something in one transaction that may write.</summary>
    /// <exception cref="DatabaseException">In doubt, if the commit itself failed: the file may have it all the same.</exception>
    public Task<T> WriteAsync<T>(bool isDurable, Func<SqliteSession, T> work, CancellationToken giveUp = default) =>
        WriteAsync(isDurable, work, BusyTimeout, giveUp);

    /// <summary>The same for an operator's command or a check, which waits longer for the transaction of another process.</summary>
    /// <exception cref="DatabaseException">In doubt, if the commit itself failed: the file may have it all the same.</exception>
    public Task<T> WriteOnceAsync<T>(bool isDurable, Func<SqliteSession, T> work, CancellationToken giveUp = default) =>
        WriteAsync(isDurable, work, LongBusyTimeout, giveUp);

    /// <summary>Runs statements that are not run again.</summary>
    public void ExecuteOnce(string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }

    /// <summary>Runs a statement, and returns how many rows it changed.</summary>
    public int Execute(string sql, params ReadOnlySpan<object?> values) => Prepare(sql, values).ExecuteNonQuery();

    /// <summary>Runs a query, and returns what its first row gives, or null if there is none.</summary>
    public T? First<T>(string sql, Func<SqliteDataReader, T> read, params ReadOnlySpan<object?> values)
    {
        using var reader = Prepare(sql, values).ExecuteReader();
        return reader.Read() ? read(reader) : default;
    }

    /// <summary>Runs a query, and returns what its rows give.</summary>
    public List<T> All<T>(string sql, Func<SqliteDataReader, T> read, params ReadOnlySpan<object?> values)
    {
        using var reader = Prepare(sql, values).ExecuteReader();
        var rows = new List<T>();
        while (reader.Read())
        {
            rows.Add(read(reader));
        }

        return rows;
    }

    /// <summary>Runs a query, and reads each row only when the caller asks for it.</summary>
    public IEnumerable<T> Enumerate<T>(string sql, Func<SqliteDataReader, T> read, params object?[] values)
    {
        using var reader = Prepare(sql, values).ExecuteReader();
        while (reader.Read())
        {
            yield return read(reader);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _turn.Wait();
        foreach (var command in _commands.Values)
        {
            command.Dispose();
        }

        connection.Dispose();
        _turn.Release(); // later callers find the connection closed
    }

    private async Task<T> WriteAsync<T>(bool isDurable, Func<SqliteSession, T> work, TimeSpan busyTimeout, CancellationToken giveUp)
    {
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            var (isDone, result) = await RunAsync(session => session.TryWrite(isDurable, work), giveUp).ConfigureAwait(false);
            if (isDone)
            {
                return result!;
            }

            if (Stopwatch.GetElapsedTime(began) > busyTimeout)
            {
                throw new DatabaseException(DatabaseFault.NotReached, Locked);
            }

            await Task.Delay(BusyPollInterval, giveUp).ConfigureAwait(false);
        }
    }

    /// <summary>Runs a transaction, unless another process has one that writes.</summary>
    private (bool IsDone, T? Result) TryWrite<T>(bool isDurable, Func<SqliteSession, T> work)
    {
        if (OpenFile.IsGone(connection.Handle!))
        {
            throw SqliteFaults.Gone(connection.DataSource);
        }

        SyncCommits(isDurable);
        if (!TryBegin())
        {
            return default;
        }

        T result;
        try
        {
            result = work(this);
        }
        catch
        {
            RollBack();
            throw;
        }

        try
        {
            Execute("commit");
            return (true, result);
        }
        catch (SqliteException fault)
        {
            RollBack();
            throw SqliteFaults.ExplainCommit(fault);
        }
    }

    /// <summary>Without <see cref="SqliteCommand"/>, which retries only after 150 ms.</summary>
    private bool TryBegin()
    {
        var code = raw.sqlite3_exec(connection.Handle, "begin immediate");
        _isLocked = (code & 0xFF) == raw.SQLITE_BUSY;
        if (_isLocked)
        {
            return false;
        }

        SqliteException.ThrowExceptionForRC(code, connection.Handle);
        return true;
    }

    /// <summary>Statements are compiled once. Their parameters are <c>$0</c>, <c>$1</c> and so on.</summary>
    private SqliteCommand Prepare(string sql, ReadOnlySpan<object?> values)
    {
        if (!_commands.TryGetValue(sql, out var command))
        {
            _commands[sql] = command = connection.CreateCommand();
            command.CommandText = sql;
            for (var index = 0; index < values.Length; index++)
            {
                command.Parameters.Add(new SqliteParameter { ParameterName = $"${index}" });
            }
        }

        for (var index = 0; index < values.Length; index++)
        {
            command.Parameters[index].Value = values[index] ?? DBNull.Value;
        }

        return command;
    }

    /// <summary>Without a sync a commit survives the process; the next one with a sync makes both survive the machine.</summary>
    private void SyncCommits(bool isDurable)
    {
        if (_isDurable != isDurable)
        {
            ExecuteOnce(isDurable ? "pragma synchronous = full" : "pragma synchronous = normal"); // takes effect when it is compiled
            _isDurable = isDurable;
        }
    }

    private void RollBack()
    {
        try
        {
            Execute("rollback");
        }
        catch (SqliteException)
        {
            // SQLite has rolled back by itself, as it does after some faults.
        }
    }
}
