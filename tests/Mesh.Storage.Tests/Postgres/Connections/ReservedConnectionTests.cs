using System.Data;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
public sealed class ReservedConnectionTests(PostgresServer server)
{
    [PostgresFact]
    public async Task Dispose_WhileTheConnectionIsInUse_LeavesClosingToItsUser()
    {
        await using var source = NpgsqlDataSource.Create(server.ConnectionTo("public"));
        var reserved = new ReservedConnection(token => source.OpenConnectionAsync(token).AsTask(), onLost: () => { });
        var connection = await reserved.AskAsync(Task.FromResult, default);
        var mayQuery = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var answer = reserved.AskAsync(
            async used =>
            {
                await mayQuery.Task;
                await using var command = new NpgsqlCommand("select 7", used);
                return await command.ExecuteScalarAsync();
            },
            default);

        await reserved.DisposeAsync();
        mayQuery.SetResult();

        Assert.Equal(7, await answer);
        Assert.Equal(ConnectionState.Closed, connection.State);
    }

    [PostgresFact]
    public async Task Dispose_WhileTheConnectionIsIdle_ClosesItAndRefusesFurtherUse()
    {
        await using var source = NpgsqlDataSource.Create(server.ConnectionTo("public"));
        var reserved = new ReservedConnection(token => source.OpenConnectionAsync(token).AsTask(), onLost: () => { });
        var connection = await reserved.AskAsync(Task.FromResult, default);

        await reserved.DisposeAsync();

        Assert.Equal(ConnectionState.Closed, connection.State);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => reserved.AskAsync(Task.FromResult, default));
    }
}
