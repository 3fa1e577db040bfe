using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The privileges of the objects that an upgrade adds.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresPrivilegeTests(PostgresServer server) : IAsyncLifetime, IAsyncDisposable
{
    private readonly PostgresTestDatabase _database = new(server);
    private readonly string _role = $"web_{Guid.NewGuid():N}";

    public async Task InitializeAsync()
    {
        if (PostgresServer.Missing is null)
        {
            await _database.PrepareAsync();
            await _database.QueryAsync($"create role {_role}");
        }
    }

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [StoreFact]
    public async Task Open_DefaultPrivilegesForALockedOutRole_GrantsNothing()
    {
        await _database.QueryAsync(PostgresSchema.Statements(0, 1));
        await GrantByDefaultAsync($"{_role}, public");

        Assert.Equal(StoreFindings.None, await OpenAsync());

        Assert.Equal("", await ListAccessibleAsync("select, insert, update, delete, truncate, references, trigger"));
    }

    [StoreFact]
    public async Task Open_AnonWouldGetNewTables_CreatesNothing()
    {
        await AdmitAnonAsync();
        await GrantByDefaultAsync("anon");

        var refusal = await Assert.ThrowsAsync<StoreRefusedException>(OpenAsync);

        Mentions.All(refusal.Message, "Cannot create", "anon", "create schema mesh");
        Assert.Equal(true, await _database.QueryAsync("select to_regclass('mesh_state') is null"));
    }

    [StoreFact]
    public async Task Open_AnonCanUseExistingTables_OpensAfterTheStatementOfTheError()
    {
        await AdmitAnonAsync();
        await GrantByDefaultAsync("anon");
        await _database.QueryAsync($"{PostgresSchema.Statements(0, 3)} insert into mesh_state (service, key, claim) values ('s', 'k', 1)");

        var refusal = await Assert.ThrowsAsync<StoreRefusedException>(OpenAsync);
        Assert.Equal(3, await _database.QueryAsync("select version from mesh_schema"));
        await _database.QueryAsync(refusal.Message[refusal.Message.IndexOf("revoke all", StringComparison.Ordinal)..]);

        await OpenAsync();
        await OpenAsync(); // the objects that the upgrade has added are closed too
        Assert.Equal(1L, await _database.QueryAsync("select count(*) from mesh_state"));
    }

    [StoreFact]
    public async Task Open_AnonHasOnlyOtherTablesOrNoRows_Opens()
    {
        await AdmitAnonAsync();
        await _database.QueryAsync($"""
            {PostgresSchema.Script()}
            create table mesh_models (id int);
            alter table mesh_state enable row level security;
            grant select on mesh_models, mesh_state to anon
            """);

        Assert.Null(await Record.ExceptionAsync(OpenAsync));
    }

    [StoreFact]
    public async Task Script_RoleMayOnlyReadTheState_GrantsNoWrites()
    {
        await _database.QueryAsync($"{PostgresSchema.Statements(0, 3)} grant select on mesh_state to {_role}");
        await GrantByDefaultAsync(_role);

        await _database.QueryAsync(PostgresSchema.Script());

        Assert.Equal("", await ListAccessibleAsync("insert, update, delete, truncate, references, trigger"));
        Mentions.All(await ListAccessibleAsync("select"), "mesh_entry", "mesh_entry_view", "mesh_node");
    }

    [StoreFact]
    public async Task Open_RowSecurityLocksARoleOut_GrantsOnlyToRolesWithAPolicy()
    {
        await _database.QueryAsync($"""
            {PostgresSchema.Statements(0, 3)}
            create role {_role}_node;
            grant all on mesh_state to {_role}, {_role}_node, public;
            alter table mesh_state enable row level security;
            create policy nodes on mesh_state to {_role}_node using (true)
            """);
        await GrantByDefaultAsync(_role);

        Assert.Equal(StoreFindings.None, await OpenAsync());

        Assert.Equal("mesh_state", await ListAccessibleAsync("select, insert"));
        Assert.Equal(true, await _database.QueryAsync($"select has_table_privilege('{_role}_node', 'mesh_entry', 'insert')"));
    }

    [StoreFact]
    public async Task Open_EarlierReleaseLeftWiderPrivileges_ReportsTheStatementsThatRevokeThem()
    {
        await _database.QueryAsync($"""
            {PostgresSchema.Script()}
            grant select, insert on mesh_node, mesh_entry, mesh_state_view to {_role};
            grant execute on function mesh_register_index to public
            """);

        var finding = (await OpenAsync()).WiderPrivileges!;

        Mentions.All(finding, _role, "public");
        await _database.QueryAsync(finding[finding.IndexOf("revoke", StringComparison.Ordinal)..]);
        Assert.Equal("", await ListAccessibleAsync("select, insert"));
        Assert.Equal(StoreFindings.None, await OpenAsync());
    }

    [StoreFact]
    public async Task Open_ReportingRoleHasOnlyTheViews_ReportsNothing()
    {
        await _database.QueryAsync($"{PostgresSchema.Script()} grant select on mesh_state_view, mesh_entry_view to {_role}");

        Assert.Equal(StoreFindings.None, await OpenAsync());
    }

    private async Task<StoreFindings> OpenAsync()
    {
        await using var database = _database.Connect();
        await database.OpenAsync(default);
        return database.Findings;
    }

    private async Task GrantByDefaultAsync(string roles)
    {
        var schema = await _database.QueryAsync("select current_schema()::text");
        foreach (var kind in new[] { "tables", "sequences", "functions" })
        {
            await _database.QueryAsync($"alter default privileges in schema {schema} grant all on {kind} to {roles}");
        }
    }

    /// <summary>Lists the tables and views on which the role has one of the privileges, and the functions that it may execute.</summary>
    private async Task<string> ListAccessibleAsync(string privileges) => (string)(await _database.QueryAsync($"""
        select coalesce(string_agg(name, ' ' order by name), '') from (
          select relname as name from pg_class
           where relnamespace = current_schema()::regnamespace and has_table_privilege('{_role}', oid, '{privileges}')
          union all select proname from pg_proc
           where pronamespace = current_schema()::regnamespace and has_function_privilege('{_role}', oid, 'execute')) objects
        """))!;

    private async Task AdmitAnonAsync() => await _database.QueryAsync("""
        do $$ begin
          if to_regrole('anon') is null then create role anon; end if;
          execute format('grant usage on schema %I to anon', current_schema());
        end $$
        """);
}
