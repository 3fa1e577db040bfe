using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Databases whose functions, triggers, views or indexes are not as Mesh has created them.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresRepairTests(PostgresServer server) : RepairContract(new PostgresTestDatabase(server))
{
    private const string DropFunctions = "drop function mesh_track_indexes, mesh_register_index cascade";

    private const string RemoveRevision =
        "update pg_proc set prosrc = replace(prosrc, '-- revision', '--') where oid = 'mesh_register_index'::regproc";

    private string ConnectionString => ((PostgresTestDatabase)Beside).ConnectionString;

    private protected override string DropDeleteTrigger => "drop trigger mesh_index_delete on mesh_state";

    [StoreFact]
    public async Task Open_FunctionsAreMissing_CreatesThemAndRebuildsTheIndex()
    {
        await FillIndexAsync();
        await Beside.QueryAsync($"{DropFunctions}; delete from mesh_state where key = 'anna'");

        await ReopenAsync();

        Assert.Equal(StoreFindings.None, Store.Findings);
        await AssertIndexIsRebuiltWithoutAnnaAsync();
    }

    [StoreFact]
    public async Task Open_TriggerIsDisabled_RebuildsTheIndex()
    {
        await FillIndexAsync();
        await Beside.QueryAsync("alter table mesh_state disable trigger mesh_index_delete; delete from mesh_state where key = 'anna'");

        await ReopenAsync();

        await AssertIndexIsRebuiltWithoutAnnaAsync();
    }

    [StoreFact]
    public async Task Open_RoleCannotCreateMissingFunctions_TrustsNoIndexUntilTheScriptHasRun()
    {
        await FillIndexAsync();
        await Beside.QueryAsync($"{DropFunctions}; delete from mesh_state where key = 'anna'");
        await using var restricted = new PostgresDatabase(await CreateRestrictedRoleAsync(await GetSchemaAsync()));

        await restricted.OpenAsync(default);

        Mentions.All(restricted.Findings.SchemaDefects, "mesh_track_indexes", "mesh_register_index", "--state-schema");
        Assert.Empty(await restricted.Indexes.ListAsync(null));
        var exception = await Assert.ThrowsAsync<DatabaseException>(() => RegisterAsync(restricted));
        Mentions.All(exception.Message, "--state-schema");

        await Beside.QueryAsync(PostgresSchema.Script());
        await restricted.RemoveOldRepliesAsync(null);
        Assert.Equal(StoreFindings.None, restricted.Findings);
        await RegisterAsync(restricted);
        Assert.Equal(1, await BuildAndCountAsync(restricted));
    }

    [StoreFact]
    public async Task Open_SchemaWasRenamedAndItsNameReused_WritesOnlyToItsOwnSchema()
    {
        await FillIndexAsync();
        var staging = await RenameSchemaAsync();
        await Beside.QueryAsync($"create schema {staging[..^"_staging".Length]}");
        await ReopenAsync();
        await FillIndexAsync();
        await using var renamed = new PostgresDatabase($"{ConnectionString};Search Path={staging}");

        await renamed.OpenAsync(default);

        Assert.Empty(await renamed.Indexes.ListAsync(null));
        await RegisterAsync(renamed);
        Assert.Equal(2, await BuildAndCountAsync(renamed));
        await renamed.Archive.ClearAsync(Key("anna"));
        Assert.Equal((1, 2), (await BuildAndCountAsync(renamed), await BuildAndCountAsync(Database)));
    }

    [StoreFact]
    public async Task Open_SchemaWasRenamedAndRoleCannotRepair_WaitsForTheScript()
    {
        await FillIndexAsync();
        var staging = await RenameSchemaAsync();
        await using var restricted = new PostgresDatabase(await CreateRestrictedRoleAsync(staging));

        var exception = await Assert.ThrowsAsync<DatabaseException>(() => restricted.OpenAsync(default));

        Assert.Equal(DatabaseFault.NotReached, exception.Fault);
        Mentions.All(exception.Message, "another schema", "--state-schema");
        await Beside.QueryAsync($"set search_path = {staging}; {PostgresSchema.Script()}");
        await restricted.OpenAsync(default);
        Assert.Equal(StoreFindings.None, restricted.Findings);
    }

    [StoreFact]
    public async Task Open_TablesWereMovedWithoutTheirFunctions_ReplacesTheTriggers()
    {
        await FillIndexAsync();
        var other = $"{await GetSchemaAsync()}_other";
        await Beside.QueryAsync($"""
            create schema {other};
            alter function mesh_track_indexes set search_path = {other}, pg_temp;
            alter function mesh_track_indexes set schema {other}
            """);

        await ReopenAsync();

        await Store.Archive.ClearAsync(Key("anna"));
        await AssertIndexIsRebuiltWithoutAnnaAsync();
    }

    [StoreFact]
    public async Task Open_NodeTableExistsOnlyInAnotherSchemaOfTheSearchPath_WaitsForTheScript()
    {
        var own = await GetSchemaAsync();
        await Beside.QueryAsync($"create schema {own}_other; alter table mesh_node set schema {own}_other");
        var connection = await CreateRestrictedRoleAsync(own);
        await Beside.QueryAsync($"grant usage on schema {own}_other to public; grant insert on {own}_other.mesh_node to public");
        await using var restricted = new PostgresDatabase($"{connection};Search Path={own},{own}_other");

        var exception = await Assert.ThrowsAsync<DatabaseException>(() => restricted.OpenAsync(default));

        Mentions.All(exception.Message, "another schema", "--state-schema");
        await Beside.QueryAsync(PostgresSchema.Script());
        await restricted.OpenAsync(default);
    }

    [StoreFact]
    public async Task Register_FunctionDoesNotCreateTheTriggers_FailsAndKeepsNoIndex()
    {
        await Beside.QueryAsync("""
            create or replace function mesh_register_index(text, text, text, timestamptz) returns void language sql
              set search_path from current as 'insert into mesh_index (service, member, encoding, used_at) values ($1, $2, $3, $4)'
            """);

        var exception = await Assert.ThrowsAsync<DatabaseException>(() => RegisterAsync(Database));

        Mentions.All(exception.Message, "triggers", "--state-schema");
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_index having bool_and(dropped)"));
    }

    [StoreFact]
    public async Task Register_EarlierFunctionAndDisabledTrigger_DoesNotCallTheFunction()
    {
        await FillIndexAsync();
        await Beside.QueryAsync($"{RemoveRevision}; alter table mesh_state disable trigger mesh_index_delete");

        var exception = await Assert.ThrowsAsync<DatabaseException>(() => RegisterAsync(Database));

        Mentions.All(exception.Message, "triggers", "--state-schema");
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_index having bool_and(dropped)"));
        await Beside.QueryAsync(PostgresSchema.Script());
        await RegisterAsync(Database);
        Assert.Equal(2, await BuildAndCountAsync(Database));
    }

    [StoreFact]
    public async Task Register_EarlierFunctionAndWorkingTriggers_RegistersNewServicesAndMembers()
    {
        await Beside.QueryAsync(RemoveRevision);
        await FillIndexAsync();

        await Database.Indexes.RegisterAsync("account", [new("name", "text")], DateTimeOffset.UnixEpoch);
        await Database.Indexes.RegisterAsync("cart", [new("name", "text")], DateTimeOffset.UnixEpoch);

        Assert.Equal(3, (await Database.Indexes.ListAsync(null)).Count);
    }

    [StoreFact]
    public async Task Open_FunctionHasAnotherRevision_ReplacesOnlyAnEarlierOne()
    {
        const string Revision =
            "select substring(prosrc from '-- revision ([0-9]+)') from pg_proc where oid = 'mesh_register_index'::regproc";
        const string Update =
            "update pg_proc set prosrc = replace(prosrc, '-- revision 2', '{0}') where oid = 'mesh_register_index'::regproc";
        await FillIndexAsync();

        await Beside.QueryAsync(Update.Replace("{0}", "", StringComparison.Ordinal));
        await ReopenAsync();
        Assert.Equal("2", await Beside.QueryAsync(Revision));
        Assert.True(Assert.Single(await Database.Indexes.ListAsync(null)).IsComplete);

        await Beside.QueryAsync(Update.Replace("{0}", "-- revision 10", StringComparison.Ordinal));
        await ReopenAsync();
        Assert.Equal("10", await Beside.QueryAsync(Revision));
    }

    [StoreFact]
    public async Task Open_ViewOfAnEarlierRelease_KeepsItsGrantsAndOptions()
    {
        var role = $"reporting_{Guid.NewGuid():N}";
        await Beside.QueryAsync($"""
            {RestoreEarlierView};
            alter view mesh_entry_view set (security_barrier);
            create role {role};
            grant select on mesh_entry_view to {role}
            """);

        await ReopenAsync();

        Assert.Equal(true, await Beside.QueryAsync($"""
            select has_table_privilege('{role}', oid, 'select') and reloptions = array['security_barrier=true']
               and pg_get_viewdef(oid) like '%context%' from pg_class where oid = 'mesh_entry_view'::regclass
            """));
    }

    [StoreFact]
    public async Task Script_KeysAndIndexesAreMissing_CreatesThemAsBefore()
    {
        const string List = """
            select string_agg(indexdef, '; ' order by indexname) from pg_indexes
             where schemaname = current_schema() and indexname <> 'mesh_state_wake'
            """;
        var before = await Beside.QueryAsync(List);
        await Beside.QueryAsync("""
            do $$ declare command text; begin
              for command in
                select case when indisprimary then format('alter table %s drop constraint %I', indrelid::regclass, relname)
                            else format('drop index %I', relname) end
                  from pg_index join pg_class on oid = indexrelid where relnamespace = current_schema()::regnamespace and not relispartition
              loop execute command; end loop;
            end $$
            """);
        await ReopenAsync();
        Mentions.All(Store.Findings.SchemaDefects, "primary key of mesh_state", "index mesh_message_ready", "--state-schema");

        await Beside.QueryAsync(PostgresSchema.Script());

        Assert.Equal(before, await Beside.QueryAsync(List));
    }

    [StoreFact]
    public async Task Open_AnotherSessionHoldsTheMigrationLock_FailsWithARetryableError()
    {
        await Beside.QueryAsync("drop table mesh_node");
        await using var database = Beside.Connect();
        await using (await ((PostgresTestDatabase)Beside).BlockAsync($"select pg_advisory_xact_lock({PostgresMigration.Lock})"))
        {
            var exception = await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default));
            Assert.Equal(DatabaseFault.NotReached, exception.Fault);
            Mentions.All(exception.Message, "lock timeout");
        }

        await database.OpenAsync(default);

        Assert.Empty(await database.Nodes!.ListAsync());
    }

    private async Task<string> GetSchemaAsync() => (string)(await Beside.QueryAsync("select current_schema()::text"))!;

    private async Task<string> RenameSchemaAsync()
    {
        var schema = await GetSchemaAsync();
        await Beside.QueryAsync($"alter schema {schema} rename to {schema}_staging");
        return $"{schema}_staging";
    }

    /// <summary>Returns the connection string of a role that may use the tables, and owns nothing.</summary>
    private async Task<string> CreateRestrictedRoleAsync(string schema)
    {
        var role = $"node_{Guid.NewGuid():N}";
        await Beside.QueryAsync($"""
            create role {role} login;
            grant usage on schema {schema} to {role};
            grant select, insert, update, delete on all tables in schema {schema} to {role};
            grant execute on all functions in schema {schema} to {role}
            """);
        return $"{ConnectionString};Username={role};Search Path={schema}";
    }
}
