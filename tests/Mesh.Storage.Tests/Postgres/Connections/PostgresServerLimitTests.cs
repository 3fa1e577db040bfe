using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The limits of a server that has 100 connections, and reserves 13 of them.</summary>
public sealed class PostgresServerLimitTests(PostgresServerLimitTests.Server server) : IClassFixture<PostgresServerLimitTests.Server>
{
    private readonly string _name = $"limit_{Guid.NewGuid():N}"; // of the role and its database

    [PostgresTheory]
    [InlineData("", -1, 90, 12, 15)]
    [InlineData("connection limit 500", -1, 90, 12, 15)]
    [InlineData("connection limit 30", 60, 30, 5, 3)]
    [InlineData("connection limit 60", 30, 30, 5, 3)]
    [InlineData("superuser connection limit 30", 30, 90, 12, 15)]
    public async Task Share_ThreeNodes_FollowsTheLowestLimit(string role, int databaseLimit, int limit, int share, int remaining)
    {
        await CreateAsync(role, databaseLimit);

        await using var database = await OpenAsync();

        Assert.Equal((limit, share, remaining), GetLimits(database));
    }

    [PostgresTheory]
    [InlineData("connection limit 30", 30, 3)]
    [InlineData("", 90, null)]
    public async Task Remaining_PoolSizeIsConfigured_IsLimitedOnlyByARoleOrADatabase(string role, int limit, int? remaining)
    {
        await CreateAsync(role);

        await using var database = await OpenAsync("Maximum Pool Size=4");

        Assert.Equal((limit, 5, remaining), GetLimits(database));
    }

    [PostgresTheory]
    [InlineData(30, -1, 90, 5, 22)]
    [InlineData(-1, 60, 60, 12, 6)]
    public async Task Remaining_ApplicationHasAnotherRole_FollowsThatRole(int ofMesh, int ofApplication, int limit, int share, int remaining)
    {
        await CreateAsync($"connection limit {ofMesh}");
        await RunAsync("postgres", $"create role app_{_name} login connection limit {ofApplication} in role {_name}");
        await using var database = await OpenAsync();
        await using var connection = new NpgsqlConnection(GetConnectionString(_name, $"app_{_name}") + ";Pooling=false");
        await connection.OpenAsync();

        await using var transaction = await database.ApplicationTables.BeginAsync(connection, new(TimeSpan.FromMinutes(1)), default);

        Assert.Equal((limit, share, remaining), GetLimits(database));
    }

    [PostgresFact]
    public async Task Open_RoleMayNotReadTheCatalogs_UsesTheLimitOfTheServer()
    {
        await CreateAsync("connection limit 30");
        await (await OpenAsync()).DisposeAsync(); // creating the tables needs pg_roles
        await RunAsync(_name, "revoke select on pg_catalog.pg_roles from public");

        await using var database = await OpenAsync();

        Assert.Equal((90, 12, 15), GetLimits(database));
    }

    private static (int? Limit, int Share, int? Remaining) GetLimits(PostgresDatabase database) =>
        (database.ApplicationTables.ServerConnections, database.ConnectionLimit.Current, database.ApplicationTables.RemainingConnections);

    private async Task CreateAsync(string roleOptions, int databaseLimit = -1)
    {
        await RunAsync("postgres", $"create role {_name} login {roleOptions}");
        await RunAsync("postgres", $"create database {_name} owner {_name} connection limit {databaseLimit}");
    }

    private async Task<PostgresDatabase> OpenAsync(string settings = "")
    {
        var database = new PostgresDatabase($"{GetConnectionString(_name, _name)};{settings}");
        await database.OpenAsync(default);
        await database.ConnectionLimit.UpdateAsync(nodes: 3);
        return database;
    }

    private async Task RunAsync(string database, string sql)
    {
        await using var connection = new NpgsqlConnection(GetConnectionString(database, "mesh") + ";Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    private string GetConnectionString(string database, string role) => $"Host={server.Postgres.SocketDirectory};Database={database};Username={role}";

    public sealed class Server : IAsyncLifetime
    {
        public PostgresServer Postgres { get; } = new(["max_connections=100", "superuser_reserved_connections=13"]);

        public Task InitializeAsync() => Postgres.InitializeAsync();

        public Task DisposeAsync() => Postgres.DisposeAsync();
    }
}
