namespace Mesh.Storage.Postgres;

/// <summary>The table <c>mesh_job_end</c> and the index of the ready jobs. They do not change the schema version.</summary>
/// <remarks>The additions have no names, so that an application without jobs gets no alarm. A job reports their absence.</remarks>
internal static class PostgresJobSchema
{
    public const string Table = "mesh_job_end";

    private const string FromTable = $"from pg_class where relname = '{Table}' and relnamespace = {PostgresNodes.Schema}";

    private const string HasIndex = $"""
        exists (select from pg_index where indisvalid and indexrelid = (
          select oid from pg_class where relname = '{JobRows.QueueIndex}' and relnamespace = {PostgresNodes.Schema}))
        """;

    /// <summary>Building the index blocks writes to the table, so the operator chooses the time if the table has more than 64 MiB.</summary>
    public const string IsSmall = "pg_relation_size('mesh_message') < 67108864";

    /// <summary>Returns whether the index exists, and whether the role can use the table.</summary>
    public static string ReadAccess { get; } = $"select {HasIndex}, {CanUse($"(select oid {FromTable})")}";

    public static SchemaIndex Index { get; } = new(JobRows.QueueIndex, "mesh_message", JobRows.QueueColumns);

    public static IReadOnlyList<SchemaAddition> Additions { get; } =
    [
        new(
            $"not exists (select {FromTable})",
            SchemaAddition.MayCreateAsOwner,
            $"""
            create table {Table} (                -- the last end of each job
              service  text collate "C" not null,
              key      text collate "C" not null,     -- the job's ID
              method   text not null,
              state    text not null,                 -- succeeded, canceled or discarded
              attempts integer not null,
              enqueued timestamptz,
              started  timestamptz,                   -- the start of the attempt that has ended the job
              ended    timestamptz not null,
              expires  timestamptz not null,
              primary key (service, key)
            ) with (autovacuum_vacuum_scale_factor = 0.02);
            create index mesh_job_end_expires on {Table} (expires);
            {PostgresPrivileges.CopyOwner("table", Table)}
            {PostgresPrivileges.CopyToTables(Table)}
            """),
        new(
            $"not {HasIndex}",
            $"{SchemaAddition.MayCreateAsOwner} and {IsSmall}",
            $"drop index if exists {JobRows.QueueIndex};\n{Index.Create(concurrently: false)};"),
    ];

    /// <summary>Returns the condition that the table exists, and that the role can use it.</summary>
    /// <param name="oid">An SQL expression for the table.</param>
    public static string CanUse(string oid) =>
        $"(select bool_and(has_table_privilege({oid}, p)) from unnest(array['select', 'insert', 'update', 'delete']) as p) is true";
}
