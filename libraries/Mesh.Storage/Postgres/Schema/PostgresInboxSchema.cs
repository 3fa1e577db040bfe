namespace Mesh.Storage.Postgres;

/// <summary>The table <c>mesh_inbox</c> and the view <c>mesh_outbox</c>.</summary>
/// <remarks>
/// The additions have no names, so that a node that may not create them raises no alarm. A send reports their absence with the remedy.
/// </remarks>
internal static class PostgresInboxSchema
{
    public const string Table = "mesh_inbox";

    public const string View = "mesh_outbox";

    /// <summary>A <c>from</c> clause that finds the table in Mesh's own schema, wherever else the search path leads.</summary>
    public const string FromTable = $"from pg_class where relname = '{Table}' and relnamespace = {PostgresNodes.Schema}";

    private const string FromView = $"from pg_class where relname = '{View}' and relnamespace = {PostgresNodes.Schema}";

    /// <summary>An SQL condition: whether the view has the columns of Mesh 1.x.</summary>
    private const string HasBody = $"exists (select from pg_attribute where attname = 'body' and attrelid = (select oid {FromView}))";

    private const string HasSeq = $"exists (select from pg_attribute where attname = 'seq' and attrelid = (select oid {FromView}))";

    private const string RowsOfKey = "select from mesh_message o where o.service = new.service and o.key = new.key";

    /// <summary>
    /// An SQL condition: whether a take with the new row's claim would return only that row. In a serializable transaction, these
    /// searches would make senders conflict with each other. <see cref="PostgresMailboxes.Take"/> explains the pairs.
    /// </summary>
    private const string IsNext = $"""
        new.claim is not null and current_setting('transaction_isolation') = 'read committed'
        and (select s.claim = new.claim and (s.wake is null or s.wake > new.taken_at)
               from mesh_state s where s.service = new.service and s.key = new.key)
        and not exists ({RowsOfKey} and {RowSql.IsReady})
        and not exists ({RowsOfKey} and lane = 'retrying' and (o.due, 0) <= (new.taken_at, 0))
        and not exists ({RowsOfKey} and lane = 'scheduled' and (o.due, 0) <= (new.taken_at, 0))
        """;

    private static readonly string CreateTable = $"""
        create table {Table} (                  -- the IDs of messages that were sent from outside a key's commit
          id      uuid primary key,
          expires timestamptz not null,
          repeats bigint not null default 0,      -- the number of duplicates that were dropped
          methods text                            -- what the first send with a MessageId has called
        ) with (autovacuum_vacuum_scale_factor = 0.02);
        create index mesh_inbox_expires on {Table} (expires);
        {PostgresPrivileges.CopyOwner("table", Table)}
        {PostgresPrivileges.CopyToTables(Table)}
        """;

    /// <summary>
    /// The first insert fails if the row is meant for another database (a null ID), or if its transaction was already committed once (a
    /// duplicate ID). Unlike a trigger's function, a rule needs no search path, and survives a renamed schema and a dump of single tables.
    /// It runs with the privileges of the view's owner. An existing view is changed in place, so that it keeps its privileges.
    /// The last four columns serve a <see cref="RunOffer"/>. Every role may read <c>seq</c>, which only its own insert can return.
    /// </summary>
    private static readonly string CreateView = $"""
        declare is_new boolean := not exists (select {FromView}); begin
        if {HasBody} then
          alter table {View} rename column body to args; -- a process of Mesh 1.x that still sends gets an error
        end if;
        create or replace view {View} as        -- applications insert messages here, in their own transactions
          select null::uuid as id, null::uuid as database_id, null::text as service, null::text as key, null::text as method,
                 null::json as args, null::text as kind, null::text as state, null::text as name, null::timestamptz as due,
                 null::json as envelope, null::timestamptz as lease_until, null::bigint as claim, null::timestamptz as taken_at,
                 null::bigint as seq
           where false;
        if is_new then
        {PostgresPrivileges.CopyOwner("view", View)}
        {PostgresPrivileges.RevokeWider(View)}
        {PostgresPrivileges.GrantToHolders("insert", View, "INSERT")}
        end if;
        grant select (seq) on {View} to public; -- the view has no rows
        create or replace rule mesh_outbox_insert as on insert to {View} do instead (
          insert into {Table} (id, expires)
          values ((select new.id from mesh_schema s where s.id = new.database_id), clock_timestamp() + interval '1 hour');
          insert into mesh_message (id, service, key, method, args, kind, state, name, due, scheduled_for, envelope, lease_until)
          values (new.id, new.service, new.key, new.method, new.args, new.kind,
                  case when new.lease_until is not null or ({IsNext}) then 'running' else new.state end,
                  new.name, new.due, new.due, new.envelope, new.lease_until)
          returning null::uuid, null::uuid, null::text, null::text, null::text, null::json, null::text, null::text, null::text,
                    null::timestamptz, null::json, null::timestamptz, null::bigint, null::timestamptz,
                    case mesh_message.state when 'running' then mesh_message.seq end
        );
        end;
        """;

    public static IReadOnlyList<SchemaAddition> Additions { get; } =
    [
        new($"not exists (select {FromTable})", SchemaAddition.MayCreateAsOwner, CreateTable) { IsNeededAtStartup = true },
        new(
            $"exists (select {FromTable}) and (not {HasSeq} or not exists ("
            + $"select from pg_rewrite where rulename = 'mesh_outbox_insert' and ev_class = (select oid {FromView})))",
            SchemaAddition.MayCreateAsOwner,
            CreateView)
        {
            IsNeededAtStartup = true,
        },
    ];
}
