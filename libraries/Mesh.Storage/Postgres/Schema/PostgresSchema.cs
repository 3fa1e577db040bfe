using Mesh.Storage.Migration;

namespace Mesh.Storage.Postgres;

/// <summary>The tables in PostgreSQL. What is stored must open in every later version: change them only by a further step.</summary>
internal static class PostgresSchema
{
    /// <summary>The tables that version 3 has added.</summary>
    public const string TablesOfVersion3 = "mesh_reply_3, mesh_reply_4, mesh_reply_5, mesh_answer, mesh_origin";

    /// <summary>The version that this build writes, in the table <c>mesh_schema</c>.</summary>
    public static int Version => Steps.Length;

    /// <summary>
    /// Each leads from one version to the next. A step that earlier builds can't work with sets <c>oldest</c> to its version.
    /// </summary>
    private static SchemaStep[] Steps { get; } =
    [
        new("""
        create table mesh_schema (
          version integer not null,
          oldest  integer not null                -- the oldest schema version that a node must support
        );
        alter table mesh_schema replica identity full;
        insert into mesh_schema values (0, 1);

        create table mesh_state (
          service   text collate "C" not null,    -- the "C" collation is not affected by operating system updates
          key       text collate "C" not null,
          claim     bigint  not null,             -- a random value. Only the node that holds it may write
          version   bigint  not null default 0,   -- increases with each commit
          shape     integer not null default 0,   -- the version of the state's type
          state     json,                         -- null: never written, or cleared
          reminders json,
          wake      timestamptz,                  -- the first reminder, or the next try of a message
          primary key (service, key)
        ) with (fillfactor = 80, autovacuum_vacuum_scale_factor = 0.02);
        create index mesh_state_wake on mesh_state (wake) where wake is not null;

        create table mesh_message (               -- the mailboxes of keys: messages that are not processed yet
          seq     bigint generated always as identity primary key,
          service text collate "C" not null,      -- the receiver
          key     text collate "C" not null,
          method  text not null,
          body    json not null,
          tries   smallint not null default 0,
          due     timestamptz,                    -- the time of the next retry after a failure
          parked  boolean not null default false  -- postponed or parked (dead letter)
        ) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 20000);
        create index mesh_message_key on mesh_message (service, key, seq) where not parked;

        create table mesh_reply (                 -- stored replies, in rotating partitions of five minutes each
          id     uuid     not null,
          slot   smallint not null,
          digest bigint   not null,
          answer bytea    not null
        ) partition by list (slot);
        create table mesh_reply_0 partition of mesh_reply for values in (0);
        create table mesh_reply_1 partition of mesh_reply for values in (1);
        create table mesh_reply_2 partition of mesh_reply for values in (2);
        create index on mesh_reply (id);
        """),
        new("-- A message with parked = true is retried at its due time. Without a due time, it waits for an operator.")
        {
            Indexes = [new("mesh_state_due", "mesh_state", "(service, wake, key) where wake is not null")],
        },
        new($"""
        alter table mesh_message add column id uuid; -- random, because seq can repeat after a failover. Null from version 2 nodes

        alter table mesh_schema
          add column id     uuid,                    -- identifies the database, including its replicas and backups
          add column period bigint not null default 0; -- increases every five minutes, independently of wall clocks
        update mesh_schema set id = md5(random()::text || clock_timestamp()::text)::uuid; -- PostgreSQL 12 has no gen_random_uuid()

        -- Replies of the current period are in partition 3 + period % 3. Version 2 nodes rotate the first three by the clock.
        create table mesh_reply_3 (like mesh_reply);
        create table mesh_reply_4 (like mesh_reply);
        create table mesh_reply_5 (like mesh_reply);
        alter table mesh_reply attach partition mesh_reply_3 for values in (3);
        alter table mesh_reply attach partition mesh_reply_4 for values in (4);
        alter table mesh_reply attach partition mesh_reply_5 for values in (5);

        create table mesh_answer (                -- replies to the calls of a message or reminder, kept while it exists
          id      uuid   primary key,
          digest  bigint not null,
          answer  bytea  not null,
          message bigint,                         -- the number of the message, or null for a reminder
          origin  uuid                            -- the id of the message or reminder
        );
        create index mesh_answer_origin on mesh_answer (origin, message);
        create table mesh_origin (                -- reminders that make calls
          id      uuid primary key,
          service text collate "C" not null,
          key     text collate "C" not null,
          mark    text not null                   -- text that identifies this reminder among the reminders of the key
        );
        create index mesh_origin_key on mesh_origin (service, key);

        do $rights$ begin -- roles get the same access to the new tables as to mesh_state
        {PostgresPrivileges.CopyToTables(TablesOfVersion3)}
        end $rights$;
        """),
        new($"""
        update mesh_schema set oldest = 4;        -- Mesh 1.x refuses to open the tables

        insert into mesh_reply (id, slot, digest, answer) -- the replies that version 2 nodes have stored
        select id, 3 + (select period from mesh_schema) % 3, digest, answer from mesh_reply where slot < 3;
        drop table mesh_reply_0, mesh_reply_1, mesh_reply_2;

        do $inbox$ begin -- a store without the inbox gets the whole table afterward
        if exists (select {PostgresInboxSchema.FromTable}) then
          alter table mesh_inbox add column if not exists methods text; -- null for the IDs of Mesh 1.x
        end if;
        end $inbox$;
        """),
        new($"do $rows$ begin\n{PostgresAdditions.InOwnSchema(AddRowColumns)}\nend $rows$;"),
    ];

    /// <summary>
    /// Changes <c>mesh_message</c> in place, so it keeps its owner, its privileges and its publications. No column remains to be
    /// dropped afterward, so <see cref="StoreConversion"/> needs only the privileges of a node.
    /// </summary>
    private static string AddRowColumns => $"""
        alter table mesh_schema add column conversion text; -- how far nodes have converted the rows of earlier versions. Null when done
        update mesh_schema set oldest = 5, conversion = {StoreConversion.FirstPosition};

        drop index if exists mesh_message_key, mesh_message_parked, mesh_message_due, mesh_message_job, mesh_message_failed;
        drop rule if exists mesh_outbox_insert on mesh_outbox; -- Mesh 1.x can no longer send. The view gets its new columns afterward

        alter table mesh_message rename column body to args;
        alter table mesh_message rename column tries to failures;  -- the attempts that have failed
        alter table mesh_message rename column parked to refused;  -- the row has failed, and blocks no mailbox and no job ID
        alter table mesh_message
          add column kind          text collate "C" not null default 'message', -- message, job or cancellation
          add column state         text collate "C" not null default '{StoreConversion.Unconverted}',
          add column name          text collate "C",               -- of a delayed message, or of jobs that must not overlap
          add column scheduled_for timestamptz,                    -- the time for which the sender has delayed the row
          add column lease_until   timestamptz,                    -- a node holds the row until this time
          add column crashes       integer not null default 0,     -- the attempts that have ended without an outcome
          add column routed        boolean not null default false, -- a stopping node has stored the message for a route
          add column error         json,                           -- the last failure
          add column envelope      json,                           -- what Mesh stores beside the call, such as the request context
          add column commit_order  bigint;                         -- the order in which new rows have committed
        alter table mesh_message
          alter column state set default 'queued',                 -- new, scheduled, queued, running, retrying or failed
          alter column failures type integer,
          add column lane text collate "C" generated always as (   -- selects the indexes that have the row
            {RowSql.Lane}) stored;
        {string.Join('\n', PostgresMessageSchema.Indexes.Select(index => $"{index.Create(concurrently: false)};"))}

        {PostgresMessageSchema.CreateCommitOrder}

        {PostgresMessageSchema.CreateJobEnd}
        """;

    /// <summary>The SQL for operators whose nodes may not create tables. It upgrades and repairs tables of any version.</summary>
    public static string Script() => $"""
        -- Mesh's tables for stored state, version {Version}. This script creates, upgrades or repairs them in one transaction.
        -- While nodes of Mesh 1.x use the tables, the script fails and changes nothing. Afterward, Mesh 1.x cannot use them.
        -- The first node that starts after an upgrade converts the stored messages and jobs.
        -- The database role of the nodes needs these privileges:
        -- grant select, insert, update, delete, truncate
        --   on mesh_schema, mesh_state, mesh_message, mesh_reply, mesh_reply_3, mesh_reply_4, mesh_reply_5,
        --      mesh_answer, mesh_origin, mesh_node, mesh_inbox, mesh_job_end,
        --      {PostgresCollectionSchema.Tables} to ROLE;
        -- grant execute on function mesh_register_index to ROLE;
        -- A role that sends messages from its own transactions needs usage on the schema, and this privilege:
        -- grant insert, select (seq) on mesh_outbox to ROLE;
        --
        -- To upgrade large tables of version 1, first run the following statement separately, outside a transaction.
        -- Otherwise this script blocks all writes while it builds the index.
        {string.Join("\n", IndexesSince(1).Select(index => $"-- {index.Create(concurrently: true)};"))}
        do $mesh$ begin
        set local lock_timeout = '2s'; -- waiting for a lock blocks all requests. If the script times out, run it again
        if to_regclass('mesh_schema') is null then

        {Statements(0, 1)}

        else

        {PostgresUpgradeGuard.Sql}

        end if;
        {string.Join("\n", Enumerable.Range(1, Version - 1).Select(version => $"""
            if (select version from mesh_schema) = {version} then

            {Statements(version, version + 1)}

            end if;
            """))}

        {PostgresAdditions.Script}
        end $mesh$;

        """;

    /// <summary>The migration from one version to another. Existing indexes stay.</summary>
    public static string Statements(int from, int to)
    {
        // The steps update mesh_schema, which fails without a replica identity if the table is published.
        var identity = from == 0 ? "" : "alter table mesh_schema replica identity full;\n";
        return $"{identity}{string.Join("\n\n", Steps[from..to].Select(step => step.Text))}\n\nupdate mesh_schema set version = {to};";
    }

    /// <summary>The indexes that tables of a version lack, and that may take long.</summary>
    public static IEnumerable<SchemaIndex> IndexesSince(int version) => Steps[version..].SelectMany(step => step.Indexes);
}

/// <summary>The migration from one version of the tables to the next.</summary>
/// <param name="Changes">The statements that are fast, however large the tables are.</param>
internal sealed record SchemaStep(string Changes)
{
    /// <summary>The indexes, which take time, and are built before the changes.</summary>
    public SchemaIndex[] Indexes { get; init; } = [];

    /// <summary>All of it, for one transaction.</summary>
    public string Text => string.Join('\n', Indexes.Select(index => $"{index.Create(concurrently: false)};").Prepend(Changes));
}

/// <summary>An index of a table that may have many rows.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Table">The table.</param>
/// <param name="Columns">Its columns, and which rows it has.</param>
internal sealed record SchemaIndex(string Name, string Table, string Columns)
{
    /// <param name="concurrently">Whether others can write meanwhile. Then it must be outside of a transaction.</param>
    public string Create(bool concurrently) =>
        $"create index {(concurrently ? "concurrently " : "")}if not exists {Name} on {Table} {Columns}";
}
