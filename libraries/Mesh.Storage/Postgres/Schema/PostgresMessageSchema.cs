
namespace Mesh.Storage.Postgres;

/// <summary>The indexes and the trigger of <c>mesh_message</c>, and the table <c>mesh_job_end</c>.</summary>
internal static class PostgresMessageSchema
{
    /// <summary>The order in which new rows have committed. A row has no commit order if it was inserted without the trigger.</summary>
    public const string NewOrder = "coalesce(commit_order, seq)";

    /// <summary>The name of both the trigger and its function.</summary>
    public const string CommitOrder = "mesh_set_commit_order";

    /// <summary>An SQL condition: whether the trigger is enabled, and has its function in Mesh's schema.</summary>
    public const string HasCommitOrder = $"""
        exists (select from pg_trigger t join pg_proc p on p.oid = t.tgfoid
                 where t.tgrelid = 'mesh_message'::regclass and t.tgname = '{CommitOrder}' and t.tgenabled in ('O', 'A')
                   and p.pronamespace = {PostgresNodes.Schema})
        """;

    /// <summary>The indexes of <c>mesh_message</c>, apart from its primary key.</summary>
    public static IReadOnlyList<SchemaIndex> Indexes { get; } =
        [.. RowSql.GetIndexes($"({NewOrder})").Select(index => new SchemaIndex(index.Name, "mesh_message", index.Definition))];

    /// <summary>PL/pgSQL that creates or replaces the trigger that numbers new rows when their transaction commits.</summary>
    /// <remarks>
    /// The function has the rights of its owner, because a sender may have only the privilege to insert into <c>mesh_outbox</c>. It takes
    /// its search path from the trigger, so it survives a renamed schema, and it therefore refuses a table of another schema. It finds
    /// the row by <c>ctid</c>, because a search in an index would make serializable senders conflict with each other.
    /// The short lock timeout of a send must not apply to the wait for a new page of the table.
    /// </remarks>
    public static string CreateCommitOrder { get; } = $"""
        create or replace function {CommitOrder}() returns trigger language plpgsql security definer
          set search_path = pg_catalog, pg_temp set enable_seqscan = off set enable_tidscan = on set jit = off set lock_timeout = 0 as $order$
        begin
          perform set_config('search_path', 'pg_catalog, ' || p.pronamespace::regnamespace::text || ', pg_temp', true)
             from pg_trigger t join pg_proc p on p.oid = t.tgfoid
            where t.tgrelid = tg_relid and t.tgname = tg_name and p.pronamespace = quote_ident(tg_table_schema)::regnamespace;
          if not found then
            raise 'The function {CommitOrder} must be in the schema of its table. Run Mesh''s schema script.';
          end if;
          update mesh_message set commit_order = nextval(pg_get_serial_sequence('mesh_message', 'seq')) where ctid = new.ctid;
          return null;
        end $order$;
        {PostgresPrivileges.CopyOwner("function", CommitOrder)}
        {PostgresPrivileges.RevokeWider(CommitOrder)}
        drop trigger if exists {CommitOrder} on mesh_message;
        create constraint trigger {CommitOrder} after insert on mesh_message deferrable initially deferred
          for each row when (new.state = 'new') execute function {CommitOrder}();
        """;

    /// <summary>PL/pgSQL that creates <c>mesh_job_end</c>, unless Mesh 1.x has created it.</summary>
    public static string CreateJobEnd { get; } = $"""
        if not exists (select from pg_class where relname = 'mesh_job_end' and relnamespace = {PostgresNodes.Schema}) then
        create table mesh_job_end (               -- the last end of each job
          service  text collate "C" not null,
          key      text collate "C" not null,     -- the job's ID
          method   text not null,
          state    text not null,                 -- succeeded, canceled, replaced or discarded
          attempts integer not null,
          enqueued timestamptz,
          started  timestamptz,                   -- the start of the attempt that has ended the job
          ended    timestamptz not null,
          expires  timestamptz not null,
          primary key (service, key)
        ) with (autovacuum_vacuum_scale_factor = 0.02);
        create index mesh_job_end_expires on mesh_job_end (expires);
        {PostgresPrivileges.CopyOwner("table", "mesh_job_end")}
        {PostgresPrivileges.CopyToTables("mesh_job_end")}
        end if;
        """;
}
