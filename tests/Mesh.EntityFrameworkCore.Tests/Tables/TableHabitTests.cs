using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Common patterns of EF Core applications, in a transaction that Mesh owns.</summary>
[Collection(StockTests.Name)]
public sealed class TableHabitTests(StockFixture fixture)
{
    private StockCluster Stock => fixture.Stock;

    [PostgresFact]
    public async Task SelectForUpdate_WithOrWithoutLinqOperators_KeepsItsLock()
    {
        Func<IQueryable<Line>, Task>[] queries =
        [
            lines => lines.ToListAsync(),
            lines => lines.SingleAsync(),
            lines => lines.TagWith("own tag").Where(line => line.Id > 0).Select(line => line.Id).ToListAsync(),
        ];
        foreach (var query in queries)
        {
            var unlockedRows = -1;
            var key = Stock.Scripts.Add(async run =>
            {
                await query(run.Db.Lines.FromSql($"select * from lines where key = {run.Key} for update"));
                unlockedRows = await Stock.QueryAsync<int>(
                    "select count(*) from (select from lines where key = @Key for update skip locked) unlocked", new { run.Key });
            });
            await Stock.QueryAsync<int>("insert into lines (key) values (@key)", new { key });

            await Stock.Get(key).Change();

            Assert.Equal(0, unlockedRows);
        }
    }

    [PostgresFact]
    public async Task RawQueryWithALinqOperator_CallsAFunctionThatWrites_IsPartOfTheCommit()
    {
        await Stock.QueryAsync<int>("create function add_line(text) returns int language sql as "
            + "'insert into lines (key) values ($1) returning id'");

        await AssertPartOfTheCommitAsync(run => run.Db.Database.SqlQuery<int>($"select add_line({run.Key}) as \"Value\"").SingleAsync());
    }

    [PostgresFact]
    public async Task RawQueryWithALinqOperator_InAReadOnlyMethodOrOutsideOfMesh_IsAllowed()
    {
        var key = Stock.Scripts.Add(run => AssertQueriesAsync(run.Db));
        await using var scope = Stock.Cluster.Nodes[0].Services.CreateAsyncScope();

        await Stock.Get(key).Look();
        await AssertQueriesAsync(scope.ServiceProvider.GetRequiredService<StockDb>());

        static async Task AssertQueriesAsync(StockDb db)
        {
            var none = db.Lines.FromSql($"with few as (select * from lines where false) select * from few");
            var numbers = db.Database.SqlQuery<int>($"select -1 as \"Value\"");
            Assert.Equal(0, await none.CountAsync());
            Assert.Equal(0, await db.Lines.CountAsync(line => numbers.Contains(line.Id)));
            Assert.Equal(0, await db.Lines.Join(none, line => line.Id, line => line.Id, (line, _) => line.Id).CountAsync());
            Assert.Equal([-1], await numbers.ToListAsync());
        }
    }

    [PostgresFact]
    public async Task OpenConnection_ThenAdoNet_IsPartOfTheCommit()
    {
        await AssertPartOfTheCommitAsync(async run =>
        {
            await run.Db.Database.OpenConnectionAsync();
            await InsertAsync(run);
            await run.Db.Database.CloseConnectionAsync();
        });
        await AssertPartOfTheCommitAsync(run =>
        {
            run.Db.Database.OpenConnection(); // never closed
            return InsertAsync(run);
        });

        static Task InsertAsync(Run run) =>
            run.Db.Database.GetDbConnection().ExecuteAsync("insert into lines (key) values (@Key)", new { run.Key });
    }

    [PostgresFact]
    public async Task SaveHandler_AddsARowAfterTheLastSave_StoresIt()
    {
        var key = Stock.Scripts.Add(run =>
        {
            var saves = 0;
            run.Db.SavedChanges += (_, _) => run.Db.AddRange(++saves == 1 ? [new Line { Key = run.Key }] : Array.Empty<Line>());
            run.AddLine();
            return Task.CompletedTask;
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 2);
    }

    [PostgresFact]
    public Task SaveHandler_AddsARowAfterEverySave_IsRefused() => AssertRefusedAsync(
        run =>
        {
            run.Db.SavedChanges += (_, _) => run.AddLine();
            return run.SaveLineAsync();
        },
        "still has changes");

    [PostgresFact]
    public async Task SaveHandler_PublishesForAnUnchangedEntity_Runs()
    {
        var receiver = Stock.Scripts.Add(run => run.SaveLineAsync());
        var key = Stock.Scripts.Add(run =>
        {
            run.Db.SavingChanges += (_, _) => run.Messages.To<IStock>(receiver).Send(stock => stock.Change());
            return run.Db.Lines.SingleAsync(line => line.Key == run.Key);
        });
        await Stock.QueryAsync<int>("insert into lines (key) values (@key)", new { key });

        await Stock.Get(key).Change();

        await Stock.AssertEventuallyStoredAsync(receiver, 1);
    }

    [PostgresFact]
    public Task SaveWithoutAccepting_ChangesAreNeverAccepted_IsRefused() => AssertRefusedAsync(
        run =>
        {
            run.AddLine();
            return run.Db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        },
        "same rows again");

    [PostgresFact]
    public Task SaveWithoutAccepting_ThenAccepting_StoresTheRowOnce() => AssertPartOfTheCommitAsync(async run =>
    {
        run.AddLine();
        await run.Db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        run.Db.ChangeTracker.AcceptAllChanges();
    });

    [PostgresFact]
    public Task Write_IsNotAwaited_IsRefused() => AssertRefusedAsync(
        run =>
        {
            _ = run.Db.Database.ExecuteSqlAsync($"insert into lines (key) select {run.Key} from pg_sleep(1)");
            return Task.CompletedTask;
        },
        "Await each operation");

    [PostgresFact]
    public Task Savepoint_RolledBackAfterAnError_KeepsTheEarlierRow() => AssertPartOfTheCommitAsync(async run =>
    {
        await run.SaveLineAsync();
        var transaction = run.Db.Database.CurrentTransaction!;
        await transaction.CreateSavepointAsync("attempt");
        await run.SaveLineAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => run.Db.Database.ExecuteSqlRawAsync("select 1 / 0"));
        await transaction.RollbackToSavepointAsync("attempt");
        run.Db.ChangeTracker.Clear();
    });

    [PostgresFact]
    public Task SecondContext_UsesTheTransaction_IsPartOfTheCommit() => AssertPartOfTheCommitAsync(async run =>
    {
        var transaction = await run.Transaction.GetAsync();
        await using var second = new StockDb(new DbContextOptionsBuilder<StockDb>().UseNpgsql(transaction.Connection!).Options);
        await second.Database.UseTransactionAsync(transaction);
        second.Add(new Line { Key = run.Key });
        await second.SaveChangesAsync();
        Assert.Same(transaction, second.Database.CurrentTransaction!.GetDbTransaction());
    });

    /// <summary>The first call fails after its write, and the second succeeds.</summary>
    private async Task AssertPartOfTheCommitAsync(Func<Run, Task> writeOneRow)
    {
        var key = Stock.Scripts.Add(async run =>
        {
            await writeOneRow(run);
            Assert.NotEqual(1, run.Attempt);
        });

        await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());
        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    private async Task AssertRefusedAsync(Func<Run, Task> script, string remedy)
    {
        var key = Stock.Scripts.Add(script);

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());

        Mentions.All(failure.Message, remedy);
        await Stock.AssertStoredAsync(key, count: 0, rows: 0);
    }
}
