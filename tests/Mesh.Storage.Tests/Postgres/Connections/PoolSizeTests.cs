using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

public sealed class PoolSizeTests
{
    [Theory]
    [InlineData("", 4)]
    [InlineData("Maximum Pool Size=100", 4)]
    [InlineData("Maximum Pool Size=10", 3)]
    [InlineData("Maximum Pool Size=5", 2)]
    public async Task Writers_PoolSize_LeavesConnectionsForOtherWork(string setting, int expected)
    {
        await using var database = new PostgresDatabase($"Host=127.0.0.1;{setting}"); // connects only when it is opened

        Assert.Equal(expected, database.Writers);
    }

    [Theory]
    [InlineData("", 11)]
    [InlineData("Maximum Pool Size=8", 3)]
    [InlineData("Maximum Pool Size=2", 1)]
    public async Task PoolSize_SharedDataSource_LeavesHalfToTheApplication(string setting, int expected)
    {
        await using var source = NpgsqlDataSource.Create($"Host=127.0.0.1;{setting}");
        await using var connections = new PostgresConnections("", new() { DataSource = source });

        Assert.Equal(expected, connections.PoolSize);
    }

    [Theory]
    [InlineData("", 100, 0, 3)]
    [InlineData("", 100, 4, 12)]
    [InlineData("", 100, 10, 5)]
    [InlineData("", 100, 20, 3)]
    [InlineData("", 500, 20, 12)]
    [InlineData("", null, 20, 12)]
    [InlineData("Maximum Pool Size=11", 100, 20, 12)]
    [InlineData("maxpoolsize=100", 100, 20, 101)]
    [InlineData("Minimum Pool Size=5", 100, 20, 12)]
    public async Task Limit_ServerAndNodes_IsTheShareUnlessConfigured(string setting, int? serverConnections, int nodes, int expected)
    {
        await using var connections = new PostgresConnections($"Host=127.0.0.1;{setting}"); // never connects
        connections.Limit.SetServerConnections(serverConnections);

        await connections.Limit.UpdateAsync(nodes);

        Assert.Equal(expected, connections.Limit.Current);
    }
}
