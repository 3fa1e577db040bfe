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
}
