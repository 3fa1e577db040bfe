using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Builds indexes of tables that may have many rows, without blocking writers and without a timeout.</summary>
internal static class PostgresIndexes
{
    // Held while indexes are built; never awaited in the database, since PostgreSQL would wait for that statement, too.
    private const long Lock = 0x4D455349;

    /// <summary>Makes those that are missing, or were left unfinished.</summary>
    /// <param name="connect">Connects.</param>
    /// <param name="indexes">The indexes.</param>
    /// <param name="giveUp">Ends the wait. What has begun goes on, and the next call waits for it.</param>
    /// <exception cref="DatabaseException">They are not there yet.</exception>
    public static async Task MakeAsync(
        Func<CancellationToken, Task<NpgsqlConnection>> connect, IReadOnlyList<SchemaIndex> indexes, CancellationToken giveUp)
    {
        var making = MakeAsync(connect, indexes);
        try
        {
            await making.WaitAsync(giveUp).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (giveUp.IsCancellationRequested)
        {
            _ = making.ContinueWith(static task => task.Exception, TaskScheduler.Default); // the next attempt sees the result
            throw StillMaking();
        }
    }

    private static async Task MakeAsync(Func<CancellationToken, Task<NpgsqlConnection>> connect, IReadOnlyList<SchemaIndex> indexes)
    {
        await using var connection = await connect(default).ConfigureAwait(false);
        if (await PostgresMigration.ExecuteAsync(connection, $"select pg_try_advisory_lock({Lock})").ConfigureAwait(false) is false)
        {
            throw StillMaking();
        }

        try
        {
            foreach (var index in indexes)
            {
                await MakeAsync(connection, index).ConfigureAwait(false);
            }
        }
        finally
        {
            await PostgresMigration.ExecuteAsync(
                connection,
                $"{PostgresStatements.SettingsOfConnection(connection.ProcessID)}; select pg_advisory_unlock({Lock})")
                .ConfigureAwait(false);
        }
    }

    private static async Task MakeAsync(NpgsqlConnection connection, SchemaIndex index)
    {
        if (await IsWholeAsync(connection, index).ConfigureAwait(false) is false)
        {
            // Every session that builds an index holds this lock, an operator's included. If it is free, this index was left unfinished.
            await PostgresMigration.ExecuteAsync(connection, $"do $$ begin lock table {index.Table} in share update exclusive mode; end $$")
                .ConfigureAwait(false);
            if (await IsWholeAsync(connection, index).ConfigureAwait(false) is false)
            {
                await RunAsync($"drop index concurrently {index.Name}").ConfigureAwait(false);
            }
        }

        await RunAsync(index.Create(concurrently: true)).ConfigureAwait(false);

        async Task RunAsync(string sql)
        {
            await PostgresMigration.ExecuteAsync(connection, "set statement_timeout = 0; set lock_timeout = 0").ConfigureAwait(false);
            await PostgresMigration.ExecuteAsync(connection, sql, isUnlimited: true).ConfigureAwait(false);
        }
    }

    /// <summary>Whether an index can be used; null if there is none.</summary>
    private static async Task<bool?> IsWholeAsync(NpgsqlConnection connection, SchemaIndex index) =>
        (bool?)await PostgresMigration.ExecuteAsync(
            connection, $"select indisvalid from pg_index where indexrelid = to_regclass('{index.Name}')").ConfigureAwait(false);

    private static DatabaseException StillMaking() => new(
        DatabaseFault.NotReached, "indexes on large tables are being built, which can take minutes. See pg_stat_progress_create_index for "
            + "the progress");
}
