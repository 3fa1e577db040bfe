using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Databases that publish all tables for logical replication, and roles with limited privileges.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresPublicationTests(PostgresServer server)
{
    private const string Publish = "create publication everything for all tables";

    private const string TablesWithoutIdentity = """
        select count(*) from pg_class c
         where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and relreplident <> 'f'
           and not exists (select from pg_index where indrelid = c.oid and indisprimary)
        """;

    [StoreFact]
    public async Task Open_EmptyPublishedDatabase_GivesEveryTableAReplicaIdentity()
    {
        var connection = await CreateDatabaseAsync(Publish);

        await using var database = await OpenAsync(connection);

        Assert.Equal(0L, await QueryAsync(connection, TablesWithoutIdentity));
    }

    [StoreFact]
    public async Task Open_PublishedTablesOfAnEarlierVersion_UpgradesThem()
    {
        var connection = await CreateDatabaseAsync(
            $"{PostgresSchema.Statements(0, 1)} alter table mesh_schema replica identity default; {Publish}");

        await using var database = await OpenAsync(connection);

        Assert.Equal(PostgresSchema.Version, await QueryAsync(connection, "select version from mesh_schema"));
    }

    [StoreFact]
    public async Task Script_PublishedDatabase_GivesEveryTableAReplicaIdentity()
    {
        var connection = await CreateDatabaseAsync(Publish);

        await QueryAsync(connection, PostgresSchema.Script());

        Assert.Equal(0L, await QueryAsync(connection, TablesWithoutIdentity));
    }

    [StoreFact]
    public async Task RemoveOldReplies_ExistingDatabaseIsPublishedLater_RemovesThem()
    {
        var connection = await CreateEarlierDatabaseAsync();
        await using var database = await OpenAsync(connection);
        await QueryAsync(connection, Publish);

        await AssertRepliesAreRemovedAsync(database, connection);
    }

    [StoreFact]
    public async Task RemoveOldReplies_RoleWithoutTruncate_DeletesThem()
    {
        var owner = await CreateDatabaseAsync($"{PostgresSchema.Script()} {Publish}");
        await using var database = await OpenAsync(await CreateRoleAsync(owner));

        await AssertRepliesAreRemovedAsync(database, owner);
    }

    [StoreFact]
    public async Task RemoveOldReplies_RoleCannotAddTheReplicaIdentity_NamesTheScript()
    {
        var owner = await CreateDatabaseAsync(
            $"{PostgresSchema.Statements(0, PostgresSchema.Version)} alter table mesh_schema replica identity default; {Publish}");
        await using var database = await OpenAsync(await CreateRoleAsync(owner));

        var exception = await Assert.ThrowsAsync<DatabaseException>(() => database.RemoveOldRepliesAsync(0));

        Mentions.All(exception.Message, "replica identity", "--state-schema");
    }

    [StoreFact]
    public async Task Open_ServerAnswersWithAnError_DoesNotReportItAsUnreachable()
    {
        var connection = await CreateDatabaseAsync("create table mesh_state (other integer)");

        var exception = await Assert.ThrowsAsync<DatabaseException>(() => OpenAsync(connection));

        Assert.StartsWith("PostgreSQL returned an error: relation \"mesh_state\" already exists", exception.Message, StringComparison.Ordinal);
    }

    private static async Task AssertRepliesAreRemovedAsync(PostgresDatabase database, string owner)
    {
        await QueryAsync(owner, "insert into mesh_reply select md5(n::text)::uuid, 3, 0, '' from generate_series(1, 12000) as n");

        await database.RemoveOldRepliesAsync(0);
        Assert.Equal(12_000L, await QueryAsync(owner, "select count(*) from mesh_reply"));

        await database.RemoveOldRepliesAsync(1);
        Assert.Equal(0L, await QueryAsync(owner, "select count(*) from mesh_reply"));
    }

    private static async Task<PostgresDatabase> OpenAsync(string connection)
    {
        var database = new PostgresDatabase(connection);
        try
        {
            await database.OpenAsync(default);
            return database;
        }
        catch
        {
            await database.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the connection string of a role that owns nothing, and lacks the TRUNCATE privilege.</summary>
    private static async Task<string> CreateRoleAsync(string owner)
    {
        var role = $"node_{Guid.NewGuid():N}";
        await QueryAsync(owner, $"create role {role} login; grant select, insert, update, delete on all tables in schema public to {role}");
        return $"{owner};Username={role}";
    }

    private static async Task<object?> QueryAsync(string connection, string sql)
    {
        await using var source = NpgsqlDataSource.Create(connection);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Creates the tables as Mesh 1.2.2 did.</summary>
    private Task<string> CreateEarlierDatabaseAsync() =>
        CreateDatabaseAsync($"{PostgresSchema.Statements(0, 3)} alter table mesh_schema replica identity default");

    /// <summary>A publication for all tables affects every schema, so each test needs a database.</summary>
    private async Task<string> CreateDatabaseAsync(string sql)
    {
        var name = $"published_{Guid.NewGuid():N}";
        await QueryAsync(server.ConnectionTo("public"), $"create database {name}");
        var connection = $"{server.ConnectionTo("public")};Database={name}";
        await QueryAsync(connection, sql);
        return connection;
    }
}
