using Mesh.Storage.Queries;

namespace Mesh.Storage.Postgres;

/// <summary>
/// The objects that Mesh verifies, and creates or repairs without raising the version of the tables. Nodes of earlier releases keep
/// working after each change.
/// </summary>
internal static class PostgresAdditions
{
    /// <summary>The join makes the view read-only.</summary>
    private const string SelectStates =
        "select service, key, version, state from mesh_state, (select) one where state is not null and service <> 'mesh-topics'";

    /// <summary>PostgreSQL's JSON functions fail on the character U+0000, so the expression replaces that character first.</summary>
    private const string ValueWithoutContext = """
        (select json_object_agg(m.key, m.value)
                           from json_each(regexp_replace(e.value::text, $$(?<!\\)((?:\\\\)*)\\u0000$$, $$\1\\ufffd$$, 'g')::json) m
                          where m.key <> 'context')
        """;

    /// <summary>Logical replication refuses updates and deletes in a published table that has no primary key and no other identity.</summary>
    private static readonly string[] TablesWithoutPrimaryKey = ["mesh_schema", "mesh_reply", "mesh_reply_3", "mesh_reply_4", "mesh_reply_5"];

    /// <summary>All additions. Each one depends only on earlier ones.</summary>
    public static IReadOnlyList<SchemaAddition> All { get; } =
    [
        new(
            $"not exists (select {FromRelation("mesh_node")})",
            SchemaAddition.MayCreate,
            $"{PostgresNodes.Create}\n{PostgresPrivileges.CopyToTables("mesh_node")}")
        {
            IsNeededAtStartup = true,
        },
        new($"not {PostgresCollectionSchema.Exists}", SchemaAddition.MayCreateAsOwner, PostgresCollectionSchema.Create)
        {
            IsNeededAtStartup = true,
        },
        .. PostgresIndexFunctions.Additions,
        .. PostgresInboxSchema.Additions,
        new($"not {PostgresMessageSchema.HasCommitOrder}", SchemaAddition.MayCreateAsOwner, PostgresMessageSchema.CreateCommitOrder)
        {
            Name = $"trigger {PostgresMessageSchema.CommitOrder}",
        },
        View("mesh_state_view", SelectStates, isCurrent: "true"),
        View(
            "mesh_entry_view",
            ReportingViews.SelectEntries(ValueWithoutContext),
            isCurrent: $"strpos(pg_get_viewdef(oid), '{ReportingViews.HidesContexts}') > 0"),
        .. TablesWithoutPrimaryKey.Select(table => new SchemaAddition(
            $"(select relreplident in ('d', 'n') {FromRelation(table)})",
            $"(select pg_has_role(relowner, 'usage') {FromRelation(table)})",
            $"alter table {table} replica identity full;")),
        PrimaryKey("mesh_state", "service, key"),
        PrimaryKey("mesh_message", "seq"),
        PrimaryKey("mesh_answer", "id"),
        PrimaryKey("mesh_origin", "id"),
        PrimaryKey("mesh_node", "id"),
        PrimaryKey("mesh_inbox", "id"),
        PrimaryKey("mesh_job_end", "service, key"),
        PrimaryKey("mesh_collection", "service, key, name"),
        PrimaryKey("mesh_entry", "collection, entry"),
        PrimaryKey("mesh_cleared", "id"),
        PrimaryKey("mesh_index", "id"),
        PrimaryKey("mesh_index_entry", "key, index_id"),
        PrimaryKey("mesh_index_backlog", "index_id, key"),
        .. PostgresMessageSchema.Indexes.Select(index => Index(index.Name, index.Table, index.Columns)),
        Index("mesh_state_due", "mesh_state", "(service, wake, key) where wake is not null"),
        Index("mesh_reply_id_idx", "mesh_reply", "(id)"),
        Index("mesh_answer_origin", "mesh_answer", "(origin, message)"),
        Index("mesh_origin_key", "mesh_origin", "(service, key)"),
        Index("mesh_inbox_expires", "mesh_inbox", "(expires)"),
        Index("mesh_job_end_expires", "mesh_job_end", "(expires)"),
        Index("mesh_index_member", "mesh_index", "(service, member, encoding) where not dropped", kind: "unique index"),
        Index(
            "mesh_index_value",
            "mesh_index_entry",
            $"(index_id, value, key{PostgresCollectionSchema.ValueIndexCollation}) where value is not null"),
    ];

    /// <summary>The PL/pgSQL statements that make all missing additions, and drop the indexes that may have missed changes.</summary>
    public static string Script =>
        InOwnSchema($"{string.Join("\n\n", All.Select(addition => addition.Statement))}\n\n{PostgresIndexFunctions.DropUntracked};");

    /// <summary>
    /// Wraps PL/pgSQL so that it creates and finds objects only in the schema of Mesh's tables. The functions keep that search path.
    /// </summary>
    public static string InOwnSchema(string statements) => $"""
        declare path text := current_setting('search_path'); begin
        perform set_config('search_path', {PostgresNodes.Schema}::regnamespace::text || ', pg_temp', true);
        {statements}
        perform set_config('search_path', path, true);
        end;
        """;

    private static string FromRelation(string name) => $"from pg_class where relname = '{name}' and relnamespace = {PostgresNodes.Schema}";

    /// <summary>
    /// A view bypasses the privileges of its tables, so Mesh grants a new view to no role. Replacing a view keeps its owner and its
    /// privileges, but would reset options such as <c>security_invoker</c>.
    /// </summary>
    private static SchemaAddition View(string name, string query, string isCurrent)
    {
        var change = $"""
            declare is_new boolean := not exists (select {FromRelation(name)});
                    settings text := (select array_to_string(reloptions, ', ') {FromRelation(name)}); begin
            create or replace view {name} as
            {query};
            if settings <> '' then
              execute format('alter view {name} set (%s)', settings);
            end if;
            if is_new then
            {PostgresPrivileges.CopyOwner("view", name)}
            {PostgresPrivileges.RevokeWider(name)}
            end if;
            end;
            """;
        var isMissing = $"{PostgresCollectionSchema.Exists} and (select {isCurrent} {FromRelation(name)}) is not true";
        return new(isMissing, SchemaAddition.MayCreateAsOwner, change) { Name = $"view {name}" };
    }

    private static SchemaAddition PrimaryKey(string table, string columns) =>
        OnlyInScript($"primary key of {table}", table, "indisprimary", $"alter table {table} add primary key ({columns});");

    /// <summary>An index can also be invalid, after a concurrent build has failed.</summary>
    private static SchemaAddition Index(string name, string table, string columns, string kind = "index") => OnlyInScript(
        $"index {name}",
        table,
        $"indisvalid and indexrelid = to_regclass('{name}')",
        $"drop index if exists {name};\ncreate {kind} {name} on {table} {columns};");

    /// <summary>Building an index blocks writes for as long as it takes, so the operator chooses the time.</summary>
    private static SchemaAddition OnlyInScript(string name, string table, string isIndex, string change) =>
        new(
            $"(select not exists (select from pg_index where indrelid = pg_class.oid and {isIndex}) {FromRelation(table)})",
            IsAllowed: "false",
            change)
        {
            Name = name,
        };
}
