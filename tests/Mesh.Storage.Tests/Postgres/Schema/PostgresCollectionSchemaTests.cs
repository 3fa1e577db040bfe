using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Adding the tables of collections and indexes to a database of release 1.2.2.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresCollectionSchemaTests(PostgresServer server) : IAsyncLifetime, IAsyncDisposable
{
    private readonly PostgresTestDatabase _database = new(server);
    private readonly string _role = $"role_{Guid.NewGuid():N}";

    private string Schema => new NpgsqlConnectionStringBuilder(_database.ConnectionString).SearchPath!;

    public async Task InitializeAsync()
    {
        if (PostgresServer.Missing is null)
        {
            await _database.PrepareAsync();
            await _database.QueryAsync($"create role {_role} login; grant usage on schema {Schema} to {_role}");
        }
    }

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [StoreFact]
    public async Task ABackupRoleCanStillReadEveryTableAndSequence()
    {
        await CreateEarlierTablesAsync();
        await _database.QueryAsync($"grant select on all tables in schema {Schema} to {_role}; grant select on all sequences in schema {Schema} to {_role}");

        await _database.QueryAsync(PostgresSchema.Script());

        Assert.Equal("", await ListAsync($"relkind in ('r', 'p', 'S') and not has_table_privilege('{_role}', oid, 'select')"));
    }

    [StoreFact]
    public async Task ARoleThatReadsOnlyMessagesGetsNoStoredState()
    {
        await CreateEarlierTablesAsync();
        await _database.QueryAsync($"grant select on mesh_message to {_role}");

        await _database.QueryAsync(PostgresSchema.Script());

        Assert.Equal("mesh_message", await ListAsync($"relkind in ('r', 'p', 'v') and has_table_privilege('{_role}', oid, 'select')"));
    }

    [StoreFact]
    public async Task TheAdditionsBelongToTheOwnerOfTheStateAndNotToTheRoleThatAddsThem()
    {
        await _database.QueryAsync($"grant create on schema {Schema} to {_role}; set role {_role}; {PostgresSchema.Statements(0, 3)} reset role");

        await _database.QueryAsync(PostgresSchema.Script());

        Assert.Equal("mesh_node", await ListAsync($"relkind in ('r', 'v', 'S') and relowner <> '{_role}'::regrole"));
        Assert.Equal(4L, await _database.QueryAsync($"select count(*) from pg_proc where proowner = '{_role}'::regrole"));
    }

    [StoreFact]
    public async Task ANodeThatStartedBeforeTheTablesExistedExportsTheirEntries()
    {
        await _database.QueryAsync(PostgresSchema.Statements(0, PostgresSchema.Version)); // without the additions
        await _database.QueryAsync($"grant all on all tables in schema {Schema} to {_role}");
        await using var early = new PostgresDatabase($"{_database.ConnectionString};Username={_role}");
        await early.OpenAsync(default);
        Assert.NotNull(early.CollectionTablesError);
        await _database.QueryAsync(PostgresSchema.Script());
        var anna = new DurableKey("cart", "anna");
        await early.Archive.ImportAsync([new EntryItem(anna, "lines", new("a", "1"u8.ToArray()))], ImportMode.Add);

        var exported = await early.Archive.ExportAsync(null, null, long.MaxValue, includesEntries: true, default).ToListAsync();

        Assert.Equal(anna, Assert.Single(exported.OfType<EntryItem>()).Key);
        Assert.True(await early.Archive.ClearAsync(anna));
    }

    private Task<object?> CreateEarlierTablesAsync() => _database.QueryAsync(PostgresSchema.Statements(0, 3));

    private Task<object?> ListAsync(string condition) => _database.QueryAsync(
        $"select coalesce(string_agg(relname, ' ' order by relname), '') from pg_class where case when relnamespace = '{Schema}'::regnamespace then {condition} end");
}
