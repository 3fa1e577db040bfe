using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Empties the tables of a test's store, and restores what tools such as Respawn or <c>EnsureDeleted</c> have removed.</summary>
internal static class PostgresReset
{
    /// <summary>Puts the row of an emptied <c>mesh_schema</c> back. It fails for tables before version 3, which have no ID.</summary>
    public static readonly string RestoreSchemaRow =
        $"insert into mesh_schema (version, oldest, id) select {PostgresSchema.Version}, 1, md5(random()::text)::uuid "
        + "where not exists (select from mesh_schema)";

    /// <summary>TRUNCATE would replace the files of each table and index, which takes longer than deleting the rows of a test.</summary>
    private static readonly string DeleteRows = $"""
        do $$
        declare target regclass;
        begin
          set local synchronous_commit = off;
          for target in select oid from pg_class
            where relnamespace = {PostgresNodes.Schema} and relname in ('{string.Join("', '", DataTables.All)}')
          loop
            execute format('delete from %s', target);
          end loop;
        end $$
        """;

    /// <summary>Resets the tables. No other statement of these connections may run meanwhile.</summary>
    /// <param name="connections">The store's connections.</param>
    /// <param name="known">The ID that the database gets again, because the node's outbox and the other nodes have it in memory.</param>
    /// <param name="cancellationToken">Cancels the wait for a connection.</param>
    public static async Task RunAsync(PostgresConnections connections, DatabaseId? known, CancellationToken cancellationToken)
    {
        connections.Database = null;
        try
        {
            await ResetTablesAsync(connections, known, cancellationToken).ConfigureAwait(false);
        }
        catch (NpgsqlException exception) when (exception is not PostgresException { InvariantSeverity: "ERROR" })
        {
            await connections.ClearAsync().ConfigureAwait(false); // dropping a database ends its connections
            await ResetTablesAsync(connections, known, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            connections.Database = known;
        }
    }

    private static async Task ResetTablesAsync(PostgresConnections connections, DatabaseId? known, CancellationToken cancellationToken)
    {
        await using var connection = await connections.ConnectAsync(cancellationToken).ConfigureAwait(false);
        if (await PostgresMigration.ExecuteAsync(connection, "select to_regclass('mesh_schema') is null").ConfigureAwait(false) is true)
        {
            await PostgresMigration.ExecuteAsync(connection, PostgresSchema.Script()).ConfigureAwait(false);
        }

        var restoreId = known is null ? "" : $"update mesh_schema set id = '{known.Id}' where id <> '{known.Id}';";
        await PostgresMigration.ExecuteAsync(connection, $"{RestoreSchemaRow}; {restoreId} {DeleteRows}").ConfigureAwait(false);
    }
}
