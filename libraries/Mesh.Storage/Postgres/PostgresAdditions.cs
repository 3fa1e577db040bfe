namespace Mesh.Storage.Postgres;

/// <summary>
/// Changes to the tables that do not raise their version. Nodes of earlier releases ignore them, and a node starts without them.
/// </summary>
internal static class PostgresAdditions
{
    /// <summary>Logical replication refuses updates and deletes in a published table that has no primary key and no other identity.</summary>
    private static readonly string[] TablesWithoutPrimaryKey =
        ["mesh_schema", "mesh_reply", .. Enumerable.Range(0, 6).Select(slot => $"mesh_reply_{slot}")];

    private static readonly Addition[] All =
    [
        new(
            $"not exists (select from pg_class where relname = 'mesh_node' and relnamespace = {PostgresNodes.Schema})",
            $"has_schema_privilege({PostgresNodes.Schema}, 'create')",
            PostgresNodes.Create),
        new(
            $"not {PostgresCollectionSchema.Exists}",
            $"has_schema_privilege({PostgresNodes.Schema}, 'create') and pg_has_role((select relowner from pg_class where oid = 'mesh_state'::regclass), 'usage')",
            PostgresCollectionSchema.Create),
        .. TablesWithoutPrimaryKey.Select(table => new Addition(
            $"(select relreplident in ('d', 'n') from pg_class where oid = '{table}'::regclass)",
            $"(select pg_has_role(relowner, 'usage') from pg_class where oid = '{table}'::regclass)",
            $"alter table {table} replica identity full;")),
    ];

    private static readonly string FindMissing =
        $"select array[{string.Join(", ", All.Select(addition => $"coalesce({addition.IsMissing} and {addition.IsAllowed}, false)"))}]";

    /// <summary>The PL/pgSQL statements that make all missing additions.</summary>
    public static string Script => string.Join('\n', All.Select(addition => addition.Statement));

    /// <summary>Makes the missing additions that the role is allowed to make. Never throws a database error.</summary>
    public static async Task TryApplyAsync(PostgresConnections connections)
    {
        try
        {
            var missing = await connections.RunAsync(
                FindMissing,
                _ => { },
                async rows => await rows.ReadAsync().ConfigureAwait(false) ? rows.GetFieldValue<bool[]>(0) : []).ConfigureAwait(false);

            // One transaction each: while a transaction waits for an exclusive lock, all requests wait behind it.
            foreach (var addition in All.Where((_, index) => missing[index]))
            {
                var sql = $"""
                    do $mesh$ begin
                    set local synchronous_commit = off;
                    perform pg_advisory_xact_lock({PostgresMigration.Lock});
                    set local lock_timeout = '100ms';
                    {addition.Statement}
                    end $mesh$
                    """;
                await connections.RunAsync(sql, _ => { }, _ => Task.FromResult(true)).ConfigureAwait(false);
            }
        }
        catch (DatabaseException)
        {
            // Usually a backup holds a lock. The next cleanup tries again, and a job that needs the addition reports its own failure.
        }
    }

    /// <param name="IsMissing">An SQL condition.</param>
    /// <param name="IsAllowed">An SQL condition: whether the current role may make the change.</param>
    /// <param name="Change">PL/pgSQL statements.</param>
    private sealed record Addition(string IsMissing, string IsAllowed, string Change)
    {
        public string Statement => $"if {IsMissing} then\n{Change}\nend if;";
    }
}
