using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>What happens to the transaction of a method that never returns.</summary>
public sealed class AbandonedTransactionTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>The pool has three connections, and each method locks the same value.</summary>
    [PostgresFact]
    public async Task Messages_HangInTheirTransactions_FreeTheirLocksAndConnections_AndStoreNothing()
    {
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        var database = await postgres.CreateDatabaseAsync();

        // EnsureDeleted in a parallel test empties every pool that has only a connection string, but not the pool of a data source.
        await using var source = NpgsqlDataSource.Create($"{database};Maximum Pool Size=3");
        await using var stock = await StockCluster.StartAsync(
            database,
            services => services.AddDbContextPool<StockDb>(
                options => options.UseNpgsql(source, npgsql => npgsql.EnableRetryOnFailure()).UseMeshOutbox()),
            configure: mesh => mesh.Set("mesh.services.stock.background-timeout", "10m"),
            clock: clock);
        using var hanging = new SemaphoreSlim(0);
        using var returned = new SemaphoreSlim(0);
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var (idle, used) = (new List<int>(), new List<int>());
        var key = stock.Scripts.Add(async run =>
        {
            var connection = (await run.Transaction.GetAsync()).Connection!;
            await connection.ExecuteAsync("insert into lines (key, code) values (@Key, @Key)", new { run.Key });
            used.Add(((NpgsqlConnection)connection).ProcessID);
            if (run.Attempt == 1)
            {
                idle.AddRange(await FillPoolAsync(source));
            }

            if (run.Attempt <= 3)
            {
                hanging.Release();
                await release.Task;
                await Record.ExceptionAsync(run.SaveLineAsync);
                returned.Release();
            }
        });

        await stock.Get(key).SendChanges(1);
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            Assert.True(await hanging.WaitAsync(Patience), string.Join('\n', stock.Log));
            clock.Advance(TimeSpan.FromMinutes(12));
            await stock.Cluster.WaitUntilIdleAsync();
            clock.Advance(TimeSpan.FromSeconds(10));
        }

        await stock.AssertEventuallyStoredAsync(key, count: 1);
        release.SetResult();
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            Assert.True(await returned.WaitAsync(Patience));
        }

        await stock.Cluster.Settle();
        await stock.AssertStoredAsync(key, count: 1, rows: 1);
        Assert.Equal(idle.Order(), used[1..3].Order()); // an abort leaves the other connections in the pool
    }

    /// <summary>Opens the pool's other two connections, leaves them idle, and returns their process IDs.</summary>
    private static async Task<int[]> FillPoolAsync(NpgsqlDataSource source)
    {
        await using var second = await source.OpenConnectionAsync();
        await using var third = await source.OpenConnectionAsync();
        return [second.ProcessID, third.ProcessID];
    }
}
