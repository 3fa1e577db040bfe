namespace Mesh.Storage.Postgres;

/// <summary>The tables of collections and indexes. They do not change the schema version.</summary>
internal static class PostgresCollectionSchema
{
    /// <summary>An SQL condition: whether the tables exist.</summary>
    public const string Exists = $"exists (select {FirstTable})";

    /// <summary>Returns whether the current role may use the tables, or no row if they do not exist.</summary>
    public const string ReadAccess = $"select has_table_privilege(oid, 'select') {FirstTable}";

    public const string Tables = "mesh_collection, mesh_entry, mesh_cleared, mesh_index, mesh_index_entry, mesh_index_backlog";

    /// <summary>
    /// The collation of keys in the index of values. It sorts like <c>"C"</c>, but the planner cannot use the primary key for it.
    /// </summary>
    public const string ValueIndexCollation = " collate \"POSIX\"";

    private const string FirstTable = $"from pg_class where relname = 'mesh_collection' and relnamespace = {PostgresNodes.Schema}";

    /// <summary>PL/pgSQL that creates the tables. They get the owner and the privileges of <c>mesh_state</c>.</summary>
    /// <remarks><c>pg_dump</c> reads the sequence, so a role that can back up the state needs that privilege too.</remarks>
    public static string Create { get; } = $"""
        create table mesh_collection (            -- the collections that have entries
          service text collate "C" not null,
          key     text collate "C" not null,
          name    text collate "C" not null,
          id      uuid   not null,                -- changes when the collection is cleared
          size    bigint not null,
          primary key (service, key, name)
        ) with (fillfactor = 80, autovacuum_vacuum_scale_factor = 0.02);
        create table mesh_entry (
          collection uuid not null,
          entry      text collate "C" not null,
          value      json not null,
          primary key (collection, entry)
        ) with (autovacuum_vacuum_scale_factor = 0.02);
        create table mesh_cleared (id uuid primary key); -- collections whose entries are still to be deleted

        create table mesh_index (
          id            integer generated always as identity primary key,
          service       text collate "C" not null,
          member        text not null,
          encoding      text not null,
          scan_position text collate "C" default '', -- the next key of the initial scan. Null when the scan has ended
          used_at       timestamptz not null,
          dropped       boolean not null default false
        );
        create unique index mesh_index_member on mesh_index (service, member, encoding) where not dropped;
        create table mesh_index_entry (
          key      text collate "C" not null,
          index_id integer not null,
          value    bytea,
          primary key (key, index_id)
        ) with (autovacuum_vacuum_scale_factor = 0.02);
        -- The value is never null. The condition keeps lookups by key from using this index.
        create index mesh_index_value on mesh_index_entry (index_id, value, key{ValueIndexCollation}) where value is not null;
        create table mesh_index_backlog (         -- keys whose state was changed without a value for the index
          index_id integer not null,
          key      text collate "C" not null,
          mark     bigint not null,
          primary key (index_id, key)
        ) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 5000);

        {PostgresPrivileges.CopyOwner("table", Tables)}
        {PostgresPrivileges.CopyToTables(Tables)}
        {PostgresPrivileges.RevokeWider("mesh_index_id_seq")}
        {PostgresPrivileges.GrantToHolders("select", "mesh_index_id_seq", "SELECT")}
        """;
}
