using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Empties the tables of a test's store, and restores what tools such as Respawn or <c>EnsureDeleted</c> have removed.</summary>
/// <remarks>An object serves one reset. No other statement of the store's connections may run meanwhile.</remarks>
/// <param name="connections">The store's connections.</param>
/// <param name="known">The ID that the database gets again, because the node's outbox and the other nodes have it in memory.</param>
internal sealed class PostgresReset(PostgresConnections connections, DatabaseId? known)
{
    /// <summary>Puts the row of an emptied <c>mesh_schema</c> back. It fails for tables before version 3, which have no ID.</summary>
    public static readonly string RestoreSchemaRow =
        $"insert into mesh_schema (version, oldest, id) select {PostgresSchema.Version}, {PostgresSchema.Version}, "
        + "md5(random()::text)::uuid where not exists (select from mesh_schema)";

    private readonly Lock _lock = new();
    private readonly List<Guid> _keptMessages = [];
    private Task _lastRun = Task.CompletedTask;

    /// <summary>Restores the tables that the outbox needs, and exempts messages that are about to be inserted from the deletion.</summary>
    /// <exception cref="InvalidOperationException">The tables could not be restored.</exception>
    public async Task KeepAsync(IEnumerable<Guid> messageIds, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _keptMessages.AddRange(messageIds);
        }

        try
        {
            await EnqueueAsync(deletion: "", cancellationToken).ConfigureAwait(false);
        }
        catch (NpgsqlException exception)
        {
            throw new InvalidOperationException(
                $"Cannot send messages in the function resetDatabase, because Mesh failed to restore its tables: {exception.Message}. "
                + "Commit the transaction that empties or creates the tables before you send.",
                exception);
        }
    }

    /// <summary>Restores the tables, and deletes all rows except the kept messages.</summary>
    public Task FinishAsync(CancellationToken cancellationToken) => EnqueueAsync(CreateDeletion(), cancellationToken);

    /// <summary>TRUNCATE would replace the files of each table and index, which takes longer than deleting the rows of a test.</summary>
    private string CreateDeletion()
    {
        lock (_lock)
        {
            var kept = string.Join(',', _keptMessages);
            return $$"""
                do $$
                declare target regclass; name text;
                begin
                  set local synchronous_commit = off;
                  for target, name in select oid, relname from pg_class
                    where relnamespace = {{PostgresNodes.Schema}} and relname in ('{{string.Join("', '", DataTables.All)}}')
                  loop
                    execute format('delete from %s', target)
                      || case name when 'mesh_message' then ' where id is null or id <> all ($1)' else '' end
                      using string_to_array('{{kept}}', ',')::uuid[];
                  end loop;
                end $$
                """;
        }
    }

    /// <summary>Runs one restoration at a time, because the test may send concurrently.</summary>
    private Task EnqueueAsync(string deletion, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            return _lastRun = RunAfterAsync(_lastRun, deletion, cancellationToken);
        }
    }

    private async Task RunAfterAsync(Task previous, string deletion, CancellationToken cancellationToken)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        connections.Database = null;
        try
        {
            await RestoreAsync(deletion, cancellationToken).ConfigureAwait(false);
        }
        catch (NpgsqlException exception) when (exception is not PostgresException { InvariantSeverity: "ERROR" })
        {
            await connections.ClearAsync().ConfigureAwait(false); // dropping a database ends its connections
            await RestoreAsync(deletion, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            connections.Database = known;
        }
    }

    private async Task RestoreAsync(string deletion, CancellationToken cancellationToken)
    {
        await using var connection = await connections.ConnectAsync(cancellationToken).ConfigureAwait(false);
        if (await PostgresMigration.ExecuteAsync(connection, "select to_regclass('mesh_schema') is null").ConfigureAwait(false) is true)
        {
            await PostgresMigration.ExecuteAsync(connection, PostgresSchema.Script()).ConfigureAwait(false);
        }

        var restoreId = known is null ? "" : $"update mesh_schema set id = '{known.Id}' where id <> '{known.Id}';";
        await PostgresMigration.ExecuteAsync(connection, $"{RestoreSchemaRow}; {restoreId} {deletion}").ConfigureAwait(false);
    }
}
