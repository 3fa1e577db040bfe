namespace Mesh.Storage.Postgres;

/// <summary>The functions and triggers that keep indexes in step with <c>mesh_state</c>, and the SQL that verifies them.</summary>
/// <remarks>
/// A dump of single tables omits the functions, so its restore fails to create the triggers. The functions also store the name of their
/// schema, which renaming the schema does not change. A database can have the functions of any release, so the signatures must not change.
/// </remarks>
internal static class PostgresIndexFunctions
{
    /// <summary>The setting in which the caller of <c>mesh_register_index</c> passes the timeout of the lock that delays commits.</summary>
    public const string LockTimeoutSetting = "mesh.register_lock_timeout";

    /// <summary>An SQL condition: whether both functions that the search path finds work on the tables of this schema.</summary>
    public const string AreUsable = $"""
        (select count(*) = 2 from pg_proc
          where oid in (to_regproc('mesh_track_indexes'), to_regproc('mesh_register_index')) and {UsesOwnSchema})
        """;

    /// <summary>An SQL condition: whether a trigger applies the changes of <c>mesh_state</c> to the indexes of another schema.</summary>
    public const string WritesToOtherSchema = $"exists (select {Triggers} and not {UsesOwnSchema})";

    /// <summary>An SQL condition for a row of <c>mesh_index</c>: whether the index may have missed changes of its service.</summary>
    public const string IsUntracked = $"not dropped and service <> all ({TrackedServices})";

    /// <summary>Drops the indexes that may have missed changes. The nodes that declare them register and build them again.</summary>
    public const string DropUntracked = $"update mesh_index set dropped = true where {IsUntracked}";

    /// <summary>
    /// An SQL condition: whether <c>mesh_register_index</c> would leave the triggers of the service <c>$1</c> broken. The function of 1.3.0
    /// reads only the condition of one trigger, and a role that does not own the function cannot replace it.
    /// </summary>
    public const string WouldNotRepairTriggers = $$"""
        ($1 <> all ({{TrackedServices}})
         and not exists (select from pg_proc where oid = to_regproc('mesh_register_index') and {{IsCurrentRegister}})
         and exists (select from pg_trigger where tgrelid = 'mesh_state'::regclass and tgname = 'mesh_index_update'
                        and $1 = any (replace(substring(pg_get_triggerdef(oid) from {{ServicesPattern}}), $$''$$, $$'$$)::text[])))
        """;

    /// <summary>Increase this number when the function changes. A node replaces only a function with a lower revision.</summary>
    private const string RegisterRevision = "2";

    /// <summary>A condition for a row of <c>pg_proc</c>.</summary>
    private const string IsCurrentRegister = $"prosecdef and substring(prosrc from '-- revision ([0-9]+)')::integer >= {RegisterRevision}";

    /// <summary>Finds the array of services in the definition of a trigger.</summary>
    private const string ServicesPattern = @"$$'(\{.*\})'::text\[\]$$";

    /// <summary>A condition for a row of <c>pg_proc</c>.</summary>
    private const string UsesOwnSchema = $"""
        exists (select from unnest(proconfig) as setting
                 where starts_with(setting || ',', format('search_path=%s,', {PostgresNodes.Schema}::regnamespace)))
        """;

    private const string Triggers = """
        from pg_trigger t join pg_proc p on p.oid = tgfoid
             where tgrelid = 'mesh_state'::regclass and tgname in ('mesh_index_insert', 'mesh_index_update', 'mesh_index_delete')
               and tgenabled in ('O', 'A')
        """;

    /// <summary>The services in the condition of the triggers. There are none unless all three triggers work.</summary>
    private const string TrackedServices = $$"""
        coalesce((
            select replace(substring(min(pg_get_triggerdef(t.oid)) from {{ServicesPattern}}), $$''$$, $$'$$)::text[]
              {{Triggers}} and {{UsesOwnSchema}}
            having count(*) = 3), '{}')
        """;

    /// <summary>
    /// The trigger of indexed services. It runs after the commit's statement with a new snapshot, while the key's row is locked. It
    /// therefore sees every index that was registered before the commit, and every value that was stored for the key.
    /// </summary>
    private const string CreateTrack = $$"""
        create or replace function mesh_track_indexes() returns trigger language plpgsql security definer
          set search_path from current as $track$
        declare indexes integer[];
        begin
          if tg_op = 'DELETE' or new.state is null then
            indexes := array(select id from mesh_index where service = old.service and not dropped);
            delete from mesh_index_entry where key = old.key and index_id = any (indexes);
            delete from mesh_index_backlog where key = old.key and index_id = any (indexes);
            return null;
          end if;
          indexes := array(select id from mesh_index where service = new.service and not dropped and id <> all (
            coalesce(nullif(current_setting('{{IndexCommit.MaintainedSetting}}', true), ''), '{}')::integer[]));
          if cardinality(indexes) > 0 and (tg_op = 'INSERT' or new.state::text is distinct from old.state::text) then
            insert into mesh_index_backlog select unnest(indexes), new.key, txid_current()
                on conflict (index_id, key) do update set mark = excluded.mark;
          end if;
          return null;
        end $track$;
        """;

    /// <summary>
    /// Registers an index, with the rights of the tables' owner. The first lock waits for a vacuum without blocking commits. The second
    /// lock waits for the commits in progress, which cannot see the index. If the triggers do not track a service, as in a logical
    /// replica, its existing indexes may be stale, and are dropped.
    /// </summary>
    /// <remarks>All services share the triggers, because every commit pays for preparing the condition of each trigger.</remarks>
    private const string CreateRegister = $$"""
        create or replace function mesh_register_index(text, text, text, timestamptz) returns void language plpgsql security definer
          set search_path from current set lock_timeout = '2s' as $register$
        -- revision {{RegisterRevision}}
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
          perform set_config('lock_timeout', coalesce(nullif(current_setting('{{LockTimeoutSetting}}', true), ''), '100ms'), true);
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

    /// <summary>The repairs, in the order in which they must run.</summary>
    public static IReadOnlyList<SchemaAddition> Additions { get; } =
    [
        // Afterward, nothing would show that the indexes have missed changes.
        Function("mesh_track_indexes", isCurrent: "prosecdef", $"{DropUntracked};\n{CreateTrack}", grant: ""),
        Function(
            "mesh_register_index",
            IsCurrentRegister,
            CreateRegister,
            PostgresPrivileges.GrantToHolders("execute", "function mesh_register_index", "INSERT")),

        // The triggers still call the function of another schema. The next registration creates them again.
        new(WritesToOtherSchema, SchemaAddition.OwnsState, $"""
            {DropUntracked};
            drop trigger if exists mesh_index_insert on mesh_state;
            drop trigger if exists mesh_index_update on mesh_state;
            drop trigger if exists mesh_index_delete on mesh_state;
            """)
        {
            Name = "the triggers of mesh_state",
        },
    ];

    /// <summary>Replacing a function keeps its owner and its privileges.</summary>
    private static SchemaAddition Function(string name, string isCurrent, string create, string grant)
    {
        var select = $"select from pg_proc where proname = '{name}' and pronamespace = {PostgresNodes.Schema}";
        var change = $"""
            declare is_new boolean := not exists ({select}); begin
            {create}
            if is_new then
            {PostgresPrivileges.CopyOwner("function", name)}
            {PostgresPrivileges.RevokeWider(name)}
            {grant}
            end if;
            end;
            """;
        var isMissing = $"{PostgresCollectionSchema.Exists} and not exists ({select} and {isCurrent} and {UsesOwnSchema})";
        return new(isMissing, SchemaAddition.MayCreateAsOwner, change) { Name = $"function {name}" };
    }
}
