namespace Mesh.Storage.Postgres;

/// <summary>The tables of collections and indexes. They do not change the schema version, and earlier releases ignore them.</summary>
internal static class PostgresCollectionSchema
{
    /// <summary>An SQL condition: whether the tables exist.</summary>
    public const string Exists = $"exists (select {FirstTable})";

    /// <summary>Returns whether the current role may use the tables, or no row if they do not exist.</summary>
    public const string ReadAccess = $"select has_table_privilege(oid, 'select') {FirstTable}";

    public const string Tables = "mesh_collection, mesh_entry, mesh_cleared, mesh_index, mesh_index_entry, mesh_index_backlog";

    /// <summary>The setting in which a commit lists the ids of the indexes that it maintains.</summary>
    public const string MaintainedSetting = "mesh.maintained_indexes";

    /// <summary>
    /// The collation of keys in the index of values. It sorts like <c>"C"</c>, but the planner cannot use the primary key for it.
    /// </summary>
    public const string ValueIndexCollation = " collate \"POSIX\"";

    /// <summary>
    /// PL/pgSQL that creates the tables. They get the owner and the privileges of <c>mesh_state</c>. Only their owner may read the views,
    /// because a view bypasses the privileges of its tables.
    /// </summary>
    public const string Create = $"""
        declare who text; what text; writes boolean; path text := current_setting('search_path'); begin
        perform set_config('search_path', {PostgresNodes.Schema}::regnamespace::text || ', pg_temp', true);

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

        {TrackFunction}

        {RegisterFunction}

        -- The joins make the views read-only.
        create view mesh_state_view as
          select service, key, version, state from mesh_state, (select) one where state is not null and service <> 'mesh-topics';
        create view mesh_entry_view as
          select c.service, c.key, c.name as collection, e.entry, e.value from mesh_collection c join mesh_entry e on e.collection = c.id;

        who := (select relowner::regrole::text from pg_class where oid = 'mesh_state'::regclass);
        begin
          foreach what in array string_to_array('{Tables}, mesh_state_view, mesh_entry_view', ', ') loop
            execute format('alter table %s owner to %s', what, who);
          end loop;
          execute 'alter function mesh_track_indexes owner to ' || who;
          execute 'alter function mesh_register_index owner to ' || who;
        exception when insufficient_privilege then
          null; -- that role may not create objects in this schema, so they stay with the current role
        end;

        revoke all on function mesh_track_indexes, mesh_register_index from public;
        for who, writes in select case grantee when 0 then 'public' else grantee::regrole::text end, privilege_type = 'INSERT'
                             from pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
                            where oid = 'mesh_state'::regclass and privilege_type in ('INSERT', 'SELECT') loop
          execute 'grant select on {Tables}, mesh_index_id_seq to ' || who; -- pg_dump reads the sequence
          if writes then
            execute 'grant insert, update, delete on {Tables} to ' || who;
            execute 'grant execute on function mesh_register_index to ' || who;
          end if;
        end loop;
        perform set_config('search_path', path, true);
        end;
        """;

    private const string FirstTable = $"from pg_class where relname = 'mesh_collection' and relnamespace = {PostgresNodes.Schema}";

    /// <summary>
    /// The trigger of indexed services. It runs after the commit's statement with a new snapshot, while the key's row is locked. It
    /// therefore sees every index that was registered before the commit, and every value that was stored for the key.
    /// </summary>
    private const string TrackFunction = $$"""
        create function mesh_track_indexes() returns trigger language plpgsql security definer set search_path from current as $track$
        declare indexes integer[];
        begin
          if tg_op = 'DELETE' or new.state is null then
            indexes := array(select id from mesh_index where service = old.service and not dropped);
            delete from mesh_index_entry where key = old.key and index_id = any (indexes);
            delete from mesh_index_backlog where key = old.key and index_id = any (indexes);
            return null;
          end if;
          indexes := array(select id from mesh_index where service = new.service and not dropped and id <> all (
            coalesce(nullif(current_setting('{{MaintainedSetting}}', true), ''), '{}')::integer[]));
          if cardinality(indexes) > 0 and (tg_op = 'INSERT' or new.state::text is distinct from old.state::text) then
            insert into mesh_index_backlog select unnest(indexes), new.key, txid_current()
                on conflict (index_id, key) do update set mark = excluded.mark;
          end if;
          return null;
        end $track$;
        """;

    /// <summary>The services in the condition of the triggers. A missing trigger tracks none.</summary>
    private const string TrackedServices = """
        coalesce((
            select replace(substring(pg_get_triggerdef(oid) from $$'(\{.*\})'::text\[\]$$), $$''$$, $$'$$)::text[]
              from pg_trigger where tgrelid = 'mesh_state'::regclass and tgname = 'mesh_index_update'), '{}')
        """;

    /// <summary>
    /// Registers an index, with the rights of the tables' owner. The first lock waits for a vacuum without blocking commits. The second
    /// lock waits for the commits in progress, which cannot see the index. If the triggers do not track a service, as in a logical
    /// replica, its existing indexes may be stale, and are dropped.
    /// </summary>
    /// <remarks>All services share the triggers, because every commit pays for preparing the condition of each trigger.</remarks>
    private const string RegisterFunction = $$"""
        create function mesh_register_index(text, text, text, timestamptz) returns void language plpgsql security definer
          set search_path from current set lock_timeout = '2s' as $register$
        declare tracked text[]; event text; condition text; verb text := 'create or replace';
        begin
          if current_setting('transaction_isolation') <> 'read committed' then
            raise feature_not_supported using message = format('indexes need the isolation level read committed, but the default is %s. '
              'Run: alter role %I set default_transaction_isolation = ''read committed''', current_setting('transaction_isolation'), session_user);
          end if;
          tracked := {{TrackedServices}};
          update mesh_index set used_at = $4 where service = $1 and member = $2 and encoding = $3 and not dropped and $1 = any (tracked);
          if found then
            return;
          end if;
          lock table mesh_state in share update exclusive mode;
          set local lock_timeout = '100ms';
          lock table mesh_state in share row exclusive mode;
          tracked := {{TrackedServices}};
          if $1 <> all (tracked) then
            update mesh_index set dropped = true where not dropped and service <> all (tracked);
            tracked := array(select service from mesh_index where not dropped union select $1);
            for event, condition in values ('insert', 'new.service = any (%L::text[]) and new.state is not null'),
                ('update of state', 'new.service = any (%L::text[]) and (new.state is not null or old.state is not null)'),
                ('delete', 'old.service = any (%L::text[]) and old.state is not null') loop
              if current_setting('server_version_num')::integer < 140000 then -- dropping a trigger also waits for readers
                verb := 'create';
                execute format('drop trigger if exists mesh_index_%s on mesh_state', left(event, 6));
              end if;
              execute format('%s trigger mesh_index_%s after %s on mesh_state for each row when (%s) execute function mesh_track_indexes()',
                verb, left(event, 6), event, format(condition, tracked));
            end loop;
          end if;
          insert into mesh_index (service, member, encoding, used_at) values ($1, $2, $3, $4) on conflict do nothing;
        end $register$;
        """;
}
