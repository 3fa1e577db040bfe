using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>
/// Keeps Mesh's data from the roles with which Supabase and PostgREST answer requests from the internet. Supabase grants those roles every
/// new table in the schema <c>public</c>.
/// </summary>
internal static class PostgresPublicRoles
{
    private const string Relations =
        $"mesh_schema, mesh_state, mesh_message, mesh_reply, {PostgresSchema.TablesOfVersion3}, mesh_node, mesh_inbox, mesh_job_end, "
        + $"{PostgresCollectionSchema.Tables}, mesh_state_view, mesh_entry_view, {PostgresInboxSchema.View}";

    /// <summary>Returns the statement that closes what those roles can use, or null. Row-level security leaves the decision to its policies.</summary>
    private const string FindRevocation = $"""
        select 'revoke all on ' || string_agg(distinct format('%s.%I', c.relnamespace::regnamespace, c.relname), ', ')
               || ' from public, ' || string_agg(distinct r.oid::text, ', ') || ';'
          from pg_class c, unnest(array[to_regrole('anon'), to_regrole('authenticated')]) r(oid)
         where c.relnamespace = (select relnamespace from pg_class where oid = 'mesh_schema'::regclass)
           and c.relname = any (string_to_array('{Relations}', ', ')::name[])
           and has_schema_privilege(r.oid, c.relnamespace, 'usage')
           and has_table_privilege(r.oid, c.oid, 'select, insert, update, delete') and not c.relrowsecurity
           and not exists (select from pg_options_to_table(c.reloptions) where option_name = 'security_invoker' and option_value in ('on', 'true'))
        """;

    /// <param name="connection">A connection that finds Mesh's tables.</param>
    /// <param name="areNew">Whether the connection's transaction has created the tables, and will be rolled back.</param>
    /// <exception cref="StoreRefusedException">One of those roles can read or change a table.</exception>
    public static async Task ThrowIfExposedAsync(NpgsqlConnection connection, bool areNew)
    {
        if (await PostgresMigration.ExecuteAsync(connection, FindRevocation).ConfigureAwait(false) is not string revocation)
        {
            return;
        }

        const string Risk = "Supabase and PostgREST serve such tables to anyone who has the public API key.";
        throw new StoreRefusedException(areNew
            ? $"Cannot create Mesh's tables in the database {connection.Database}, because the role anon or authenticated could use them. "
                + $"{Risk} Run `create schema mesh`, and put that schema first in the search path of the role or of the connection string "
                + "(Search Path=mesh)."
            : $"Cannot open Mesh's tables in the database {connection.Database}, because the role anon or authenticated can use them. "
                + $"{Risk} The data is unchanged. As the owner of the tables, run: {revocation}");
    }
}
