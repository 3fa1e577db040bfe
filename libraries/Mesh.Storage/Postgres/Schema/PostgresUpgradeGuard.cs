using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The <see cref="UpgradeGuard"/> in PostgreSQL. It finds 1.x nodes by their rows in <c>mesh_node</c>, which 1.3.0 introduced.</summary>
/// <remarks>
/// A node that is starting, frozen or disconnected has no current row, and neither has any node without that table. It does not check the
/// schema version again, so the upgrade also adds triggers that fence such a node. A process that only inserts messages needs no
/// fence, because it names a column that the upgrade removes.
/// </remarks>
internal static class PostgresUpgradeGuard
{
    private const string Function = "mesh_fence_1x";

    private const string HasNodeTable = $"exists (select from pg_class where relname = 'mesh_node' and relnamespace = {PostgresNodes.Schema})";

    /// <summary>Every release applies all of these planner settings to its statements, and only Mesh 2 adds its version.</summary>
    private const string IsSessionOf1X = $"""
        coalesce(current_setting('{PostgresStatements.VersionSetting}', true), '') = ''
            and current_setting('plan_cache_mode') = 'force_generic_plan' and current_setting('enable_seqscan') = 'off'
            and current_setting('enable_bitmapscan') = 'off' and current_setting('enable_hashjoin') = 'off'
            and current_setting('enable_mergejoin') = 'off' and current_setting('jit') = 'off'
        """;

    /// <summary>After an outage of the database, all rows look expired. A running node writes its row again within this time.</summary>
    private static readonly TimeSpan RewriteTime = TimeSpan.FromSeconds(3);

    /// <summary>Returns the names of the nodes whose rows have not expired, or null.</summary>
    private static readonly string FindNodes = $"""
        select string_agg(id || ' at ' || address, ', ' order by born, id) from mesh_node
         where abs(extract(epoch from clock_timestamp() - seen)) < {(int)NodeRow.ExpiresAfter.TotalSeconds}
        """;

    /// <summary>
    /// The SQL that precedes the upgrade in its transaction. It fails while 1.x nodes run, and otherwise adds the fence. The fence drops the
    /// row of a 1.x node without an error, so that the node still reads the table, and notices that another cluster has the store.
    /// </summary>
    public static string Sql { get; } = $"""
        do $guard$ declare nodes text; begin
        if (select version from mesh_schema) <= {UpgradeGuard.LastVersionOf1X} then
        {PostgresAdditions.InOwnSchema($"""
            create or replace function {Function}() returns trigger language plpgsql as $fence$ begin
              if tg_level = 'ROW' then
                return null;
              end if;
              raise exception 'Mesh 2 has upgraded this store, so a node of Mesh 1.x cannot change it. Stop this node';
            end $fence$;
            {PostgresPrivileges.CopyOwner("function", Function)}
            {PostgresPrivileges.RevokeWider(Function)}
            if {HasNodeTable} then
              lock table mesh_node in share row exclusive mode;
              nodes := ({FindNodes});
              if nodes is not null then
                raise exception '{UpgradeGuard.Explain("%")}', nodes;
              end if;
              delete from mesh_node;
              {CreateTrigger("insert on mesh_node for each row")}
            end if;
            {CreateTrigger("insert or update or delete on mesh_state for each statement")}
            {CreateTrigger("update or delete on mesh_message for each statement")}
            """)}
        end if;
        end $guard$;
        """;

    /// <summary>Checks for 1.x nodes without a lock, so that a waiting node does not delay them.</summary>
    /// <exception cref="UpgradePendingException">1.x nodes are running.</exception>
    public static async Task ThrowIfInUseAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (await ReadAsync($"select {HasNodeTable}").ConfigureAwait(false) is false)
        {
            return;
        }

        var nodes = await ReadAsync(FindNodes).ConfigureAwait(false) as string;
        if (nodes is null && await ReadAsync("select exists (select from mesh_node)").ConfigureAwait(false) is true)
        {
            await Task.Delay(RewriteTime, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            nodes = await ReadAsync(FindNodes).ConfigureAwait(false) as string;
        }

        if (nodes is not null)
        {
            throw new UpgradePendingException(UpgradeGuard.Explain($"{nodes} (a killed node counts for one more minute)"));
        }

        Task<object?> ReadAsync(string sql) => PostgresMigration.ExecuteAsync(connection, sql);
    }

    private static string CreateTrigger(string events) =>
        $"create trigger {Function} before {events}\n  when ({IsSessionOf1X})\n  execute function {Function}();";
}
