using System.Data;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>The usual code for transactions and for the outbox, in a key's method.</summary>
[Collection(StockTests.Name)]
public sealed class SavepointTests(StockFixture fixture)
{
    private StockCluster Stock => fixture.Stock;

    [PostgresFact]
    public async Task Transactions_CommittedRolledBackDisposedAndLeftOpen_StoreOnlyTheCommittedRowsAndMessages()
    {
        var receiver = Stock.Scripts.Add(run => run.SaveLineAsync());
        var key = Stock.Scripts.Add(async run =>
        {
            var database = run.Db.Database;
            await run.SaveLineAsync();
            Func<IDbContextTransaction, Task>[] endings =
            [
                transaction => transaction.CommitAsync(), _ => database.RollbackTransactionAsync(), _ => database.CommitTransactionAsync(),
                transaction => transaction.DisposeAsync().AsTask(),
            ];
            foreach (var end in endings)
            {
                await database.CreateExecutionStrategy().ExecuteAsync(async () => await end(await BeginAndWriteAsync(run, receiver)));
                Assert.Null(database.CurrentTransaction);
                run.Db.ChangeTracker.Clear();
            }

            await BeginAndWriteAsync(run, receiver);
            run.Db.ChangeTracker.Clear();
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 3);
        await AssertReceivedAsync(receiver, 6);
    }

    [PostgresFact]
    public async Task Commit_MethodFailsAfterward_StoresNothing()
    {
        var receiver = Stock.Scripts.Add(run => run.SaveLineAsync());
        var key = Stock.Scripts.Add(async run =>
        {
            await (await BeginAndWriteAsync(run, receiver)).CommitAsync();
            throw MeshException.Refused("late", "The method refuses after its commit.");
        });

        Assert.Equal("late", (await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change())).Code);

        await Stock.AssertStoredAsync(key, count: 0, rows: 0);
        await AssertReceivedAsync(receiver, 0);
    }

    [PostgresFact]
    public async Task Rollback_UnsavedChangesAreCleared_StoresOnlyTheEarlierMessage()
    {
        var receiver = Stock.Scripts.Add(run => run.SaveLineAsync());
        var key = Stock.Scripts.Add(async run =>
        {
            await run.SaveLineAsync();
            await run.SaveLineAsync();
            Send(run.Messages, receiver);
            await using (await run.Db.Database.BeginTransactionAsync())
            {
                run.Db.ChangeTracker.Entries<Line>().First().Property(line => line.Key).CurrentValue = "changed";
                run.AddLine();
                Send(run.Db.Messages(), receiver);
                await Assert.ThrowsAnyAsync<Exception>(() => run.Db.Database.ExecuteSqlRawAsync("select 1 / 0"));
            }

            run.Db.ChangeTracker.Clear();
        });

        await Stock.Get(key).Change();

        Assert.Equal(2, await Stock.CountRowsAsync(key));
        await AssertReceivedAsync(receiver, 1);
    }

    [PostgresFact]
    public async Task Rollback_WithoutChangesAndEntityIsAttachedAfterward_FinalSaveSeesOnlyThatEntity()
    {
        var seen = -1;
        var key = Stock.Scripts.Add(async run =>
        {
            await run.SaveLineAsync();
            await (await run.Db.Database.BeginTransactionAsync()).RollbackAsync();
            run.Db.Attach(new Line { Id = -1, Key = run.Key });
            run.Db.SavingChanges += (_, _) => seen = run.Db.Lines.Local.Count;
        });

        await Stock.Get(key).Change();

        Assert.Equal((1, 1), (seen, await Stock.CountRowsAsync(key)));
    }

    [PostgresFact]
    public async Task Rollback_SameEntityIsAddedAfterClear_StoresTheEntity()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            var line = new Line { Key = run.Key };
            await RollBackAsync(run, () => run.Db.Add(line));
            run.Db.ChangeTracker.Clear();
            run.Db.Add(line);
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task RollbackToSavepoint_NameIsReusedInEitherKindOfTransaction_DiscardsRowsAndMessagesTogether()
    {
        var receiver = Stock.Scripts.Add(run => run.SaveLineAsync());
        var key = Stock.Scripts.Add(async run =>
        {
            await KeepOneOfThreeAsync();
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            await KeepOneOfThreeAsync();
            await transaction.CommitAsync();

            async Task KeepOneOfThreeAsync()
            {
                foreach (var name in new[] { "item", "item", "last" })
                {
                    Send(run.Messages, receiver);
                    await run.SaveLineAsync();
                    await run.Db.Database.CurrentTransaction!.CreateSavepointAsync(name);
                }

                await run.Db.Database.CurrentTransaction!.ReleaseSavepointAsync("item");
                await run.Db.Database.CurrentTransaction!.RollbackToSavepointAsync("item");
                run.Db.ChangeTracker.Clear();
            }
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 2);
        await AssertReceivedAsync(receiver, 2);
    }

    [PostgresFact]
    public async Task Rollback_WithOtherUnsavedChanges_IsRefusedUnlessTheTrackerIsCleared()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            await using (await run.Db.Database.BeginTransactionAsync())
            {
                run.AddLine();
            }

            if (run.Attempt == 2)
            {
                run.Db.ChangeTracker.Clear();
            }

            run.AddLine();
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());
        await Stock.Get(key).Change();

        Mentions.All(failure.Message, "rolled-back change", "ChangeTracker.Clear()");
        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task RollbackToSavepoint_InATransaction_DiscardsOnlyTheLaterMessages()
    {
        var receiver = Stock.Scripts.Add(run => run.SaveLineAsync());

        await Stock.Get(Stock.Scripts.Add(async run =>
        {
            await using var transaction = await BeginAndWriteAsync(run, receiver);
            await transaction.CreateSavepointAsync("own");
            Send(run.Messages, receiver);
            await transaction.RollbackToSavepointAsync("own");
            await transaction.CommitAsync();
        })).Change();

        await AssertReceivedAsync(receiver, 3);
    }

    [PostgresFact]
    public async Task Transaction_ConnectionIsCut_MethodRunsAgainAndStoresOnce()
    {
        var receiver = Stock.Scripts.Add(run => run.SaveLineAsync());
        var key = Stock.Scripts.Add(run => run.Db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await BeginAndWriteAsync(run, receiver);
            if (run.Attempt <= 2)
            {
                await Stock.TerminateAsync(await run.Db.Database.GetDbConnection().ExecuteScalarAsync<int>("select pg_backend_pid()"));
            }

            await (run.Attempt == 1 ? transaction.RollbackAsync() : transaction.CommitAsync());
        }));

        await Stock.Get(key).Change();

        Assert.Equal(3, Stock.Scripts.CountAttempts(key));
        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
        await AssertReceivedAsync(receiver, 3);
    }

    [PostgresFact]
    public async Task Transaction_InAReadOnlyMethod_CanOnlyRead()
    {
        string? isReadOnly = null;
        var key = Stock.Scripts.Add(async run =>
        {
            await using var transaction = await run.Db.Database.BeginTransactionAsync(IsolationLevel.RepeatableRead);
            isReadOnly = await run.Db.Database.GetDbConnection().ExecuteScalarAsync<string>("show transaction_read_only");
            await run.Db.SaveChangesAsync();
            await transaction.CommitAsync();
        });

        for (var calls = 0; calls < 4; calls++) // more than the pool has connections
        {
            await Stock.Get(key).Look();
        }

        Assert.Equal("on", isReadOnly);
    }

    private static void Send(IMessages messages, string receiver) => messages.To<IStock>(receiver).Send(stock => stock.Change());

    private static async Task RollBackAsync(Run run, Action change)
    {
        await using var transaction = await run.Db.Database.BeginTransactionAsync();
        change();
    }

    /// <summary>Writes one row, and sends one message in each of three ways.</summary>
    private async Task<IDbContextTransaction> BeginAndWriteAsync(Run run, string receiver)
    {
        var transaction = await run.Db.Database.BeginTransactionAsync(IsolationLevel.ReadCommitted);
        Assert.Same(transaction, run.Db.Database.CurrentTransaction);
        Send(run.Messages, receiver);
        Send(run.Db.Messages(), receiver);
        await run.SaveLineAsync();
        await Stock.Cluster.Nodes[0].Services.GetRequiredService<IMeshOutbox>()
            .WriteAsync(transaction.GetDbTransaction(), messages => Send(messages, receiver));
        return transaction;
    }

    private async Task AssertReceivedAsync(string receiver, int count)
    {
        await Stock.AssertEventuallyStoredAsync(receiver, count);
        Assert.Equal(count, await Stock.QueryAsync<int>(
            "select (select count(*) from runtime.mesh_message where key = @receiver) + (select count(*) from lines where key = @receiver)",
            new { receiver }));
    }
}
