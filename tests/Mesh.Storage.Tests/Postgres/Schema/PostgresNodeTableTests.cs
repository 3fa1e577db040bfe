using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
public sealed class PostgresNodeTableTests(PostgresServer server) : NodeTableContract(new PostgresTestDatabase(server), "now() - interval '2 min'")
{
    [StoreFact]
    public async Task List_RowWithAClusterName_SeparatesTheNameFromTheServices()
    {
        await Table.WriteAsync(new("a#1", "a:4053", null, ["cart"]) { ClusterName = "production", Application = "Shop cart:1" });

        NodeRow[] listings = [.. await Table.ListAsync(), .. await Table.ListAsync()];

        Assert.Equal(["cart production", "cart production"], listings.Select(row => $"{string.Join(',', row.Services)} {row.ClusterName}"));
        Assert.All(listings, row => Assert.Equal("Shop cart:1", row.Application));
    }

    [StoreFact]
    public async Task List_KnownAndNewRows_ReadsOnlyTheNewServices()
    {
        var table = Table;
        await table.WriteAsync(new("a#1", "a:4053", null, ["cart"]));
        var before = Assert.Single(await table.ListAsync());
        await table.WriteAsync(before with { Cluster = "one" });
        await table.WriteAsync(new("b#1", "b:4053", "one", ["stock"]));

        var rows = await table.ListAsync();

        Assert.Same(before.Services, rows[0].Services);
        Assert.Equal("one", rows[0].Cluster);
        Assert.Equal("stock", Assert.Single(rows[1].Services));
    }

    [StoreFact]
    public async Task Open_SearchPathAlsoHasAnotherClustersTables_CreatesItsOwnTable()
    {
        var own = $"own_{Guid.NewGuid():N}";
        var other = await Beside.QueryAsync("select current_schema()::text");
        var connection = ((PostgresTestDatabase)Beside).ConnectionString;
        await Beside.QueryAsync($"create schema {own}");
        await using (var first = new PostgresDatabase($"{connection};Search Path={own}"))
        {
            await first.OpenAsync(default);
        }

        await Beside.QueryAsync($"drop table {own}.mesh_node"); // as in release 1.2.2
        await Table.WriteAsync(new NodeRow("a#1", "a:4053", "other", ["cart"]));
        await using var database = new PostgresDatabase($"{connection};Search Path={own},{other}");
        await database.OpenAsync(default);

        Assert.Empty(await database.Nodes.ListAsync());
    }

    [StoreFact]
    public async Task Write_RoleCannotCreateTheTable_WorksAfterTheOwnerHasRunTheScript()
    {
        var role = $"node_{Guid.NewGuid():N}";
        var schema = await Beside.QueryAsync("select current_schema()::text");
        await Beside.QueryAsync($"""
            drop table mesh_node;
            create role {role} login;
            grant usage on schema {schema} to {role};
            grant select, insert, update, delete, truncate on all tables in schema {schema} to {role}
            """);
        await using var database = new PostgresDatabase($"{((PostgresTestDatabase)Beside).ConnectionString};Username={role}");
        await database.OpenAsync(default);
        var row = new NodeRow("a#1", "a:4053", "one", ["cart"]);

        var exception = await Assert.ThrowsAsync<DatabaseException>(() => database.Nodes.WriteAsync(row));
        Mentions.All(exception.Message, "mesh_node", "--state-schema");

        await Beside.QueryAsync(PostgresSchema.Script());
        await database.Nodes.WriteAsync(row);
        Assert.Single(await database.Nodes.ListAsync());
    }
}
