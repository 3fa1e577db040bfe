using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>What Mesh refuses and accepts after a rollback in a key's method.</summary>
public sealed class KeyRollbackReportTests(StockFixture fixture) : IClassFixture<StockFixture>
{
    private StockCluster Stock => fixture.Stock;

    [PostgresFact]
    public async Task Rollback_UndoesAnEarlierRow_FailsUnlessTheContextIsCleared()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            run.AddLine();
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            await run.Db.SaveChangesAsync();
            await transaction.RollbackAsync();
            if (run.Attempt == 2)
            {
                run.Db.ChangeTracker.Clear();
            }
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());
        await Stock.Get(key).Change();

        Mentions.All(failure.Message, "rolled-back change of Line", "ChangeTracker.Clear()");
        await Stock.AssertStoredAsync(key, count: 1, rows: 0);
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Retry_ClearsAndSendsBeforeEachTransaction_StoresOneMessageAndOneJob(bool failsTwice)
    {
        var key = Stock.Scripts.Add(async run =>
        {
            for (var left = failsTwice ? 2 : 1; left >= 0; left--)
            {
                run.Db.ChangeTracker.Clear();
                Send(run);
                run.Db.Messages().Enqueue<IMisspelled>(journal => journal.Add(run.Key));
                await using var transaction = await run.Db.Database.BeginTransactionAsync();
                await run.SaveLineAsync();
                await (left == 0 ? transaction.CommitAsync() : transaction.RollbackAsync());
            }
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
        var jobs = await Stock.QueryAsync<int>("select count(*) from runtime.mesh_message where strpos(args::text, @key) > 0", new { key });
        Assert.Equal((1, 1), (await CountMessagesAsync(key), jobs));
    }

    [PostgresFact]
    public async Task Save_RowIsDetachedAndUpdatedAfterItsMessageWasDiscarded_IsRefused()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            var line = run.Db.Add(new Line { Key = run.Key, Tags = ["new"] }).Entity;
            await run.Db.SaveChangesAsync();
            await using (await run.Db.Database.BeginTransactionAsync())
            {
                line.Tags![0] = "paid";
                Send(run);
            }

            run.Db.Entry(line).State = EntityState.Detached;
            run.Db.Update(line);
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());

        Mentions.All(failure.Message, "Cannot save Line", "jornal", "ChangeTracker.Clear()");
        await Stock.AssertStoredAsync(key, count: 0, rows: 0);
    }

    [PostgresTheory]
    [InlineData("commits", 1)]
    [InlineData("saves first", 1)]
    [InlineData("does not save", 1)]
    [InlineData("sends inside", 0)]
    public async Task Transaction_LosesNoEarlierMessage_Succeeds(string variant, int messages)
    {
        var key = Stock.Scripts.Add(async run =>
        {
            if (variant != "sends inside")
            {
                Send(run);
            }

            await (variant == "saves first" ? run.Db.SaveChangesAsync() : Task.CompletedTask);
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            if (variant == "sends inside")
            {
                Send(run);
                await transaction.CreateSavepointAsync("inner");
                await run.Db.SaveChangesAsync();
                await transaction.RollbackToSavepointAsync("inner");
            }

            await (variant == "does not save" ? Task.CompletedTask : run.Db.SaveChangesAsync());
            await (variant == "commits" ? transaction.CommitAsync() : transaction.RollbackAsync());
        });

        await Stock.Get(key).Change();

        Assert.Equal((1, messages), (await Stock.Get(key).GetCount(), await CountMessagesAsync(key)));
    }

    [PostgresFact]
    public async Task Rollback_UndoesAnEarlierMessageOfABackgroundRun_RetriesTheRun()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            run.AddLine();
            Send(run);
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            await run.Db.SaveChangesAsync();
            await (run.Attempt == 1 ? transaction.RollbackAsync() : transaction.CommitAsync());
        });

        await Stock.Get(key).SendChanges(1);

        await Stock.AssertEventuallyStoredAsync(key, count: 1);
        Assert.Equal((2, 1), (Stock.Scripts.CountAttempts(key), await CountMessagesAsync(key)));
    }

    [PostgresFact]
    public async Task Save_RepeatsARolledBackSave_IsRefusedUnlessTheMethodClearsAndRepeatsEverything()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            await using (await run.Db.Database.BeginTransactionAsync())
            {
                AddToCount(run, 1);
                run.AddLine();
                Send(run);
                await run.Db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            }

            await using var retry = await run.Db.Database.BeginTransactionAsync();
            if (run.Attempt == 2)
            {
                run.Db.ChangeTracker.Clear();
                AddToCount(run, 1);
                run.AddLine();
                Send(run);
            }

            await run.Db.SaveChangesAsync();
            await retry.CommitAsync();
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).ChangeOnlyTables());
        await Stock.Get(key).ChangeOnlyTables();

        Mentions.All(failure.Message, "Cannot save Line", "ChangeTracker.Clear()");
        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
        Assert.Equal(1, await CountMessagesAsync(key));
    }

    [PostgresFact]
    public async Task RollbackToSavepoint_RowIsUnsaved_StoresTheRowOnlyIfTheMethodSavesIt()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            await run.SaveLineAsync();
            await run.Db.Database.CurrentTransaction!.CreateSavepointAsync("item");
            run.AddLine();
            await run.Db.Database.CurrentTransaction!.RollbackToSavepointAsync("item");
            await (run.Attempt == 2 ? run.Db.SaveChangesAsync() : Task.CompletedTask);
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());
        await Stock.Get(key).Change();

        Mentions.All(failure.Message, "rolled-back change of Line", "SaveChanges");
        await Stock.AssertStoredAsync(key, count: 1, rows: 2);
    }

    [PostgresFact]
    public async Task Send_AfterARollback_IsRefusedUnlessTheContextWasCleared()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            await RollBackARowAsync(run);
            if (run.Attempt == 2)
            {
                run.Db.ChangeTracker.Clear();
            }

            Send(run);
            await run.Db.SaveChangesAsync();
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());
        await Stock.Get(key).Change();

        Mentions.All(failure.Message, "rolled-back change of Line", "ChangeTracker.Clear()");
        await Stock.AssertStoredAsync(key, count: 1, rows: 0);
        Assert.Equal(1, await CountMessagesAsync(key));

        static async Task RollBackARowAsync(Run run)
        {
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            await run.SaveLineAsync();
        }
    }

    [PostgresFact]
    public async Task Save_NoTransactionIsOpen_ReadsEntitiesNoMoreOftenForAMessage()
    {
        var scans = new List<int>();
        var key = Stock.Scripts.Add(async run =>
        {
            await (await run.Db.Database.BeginTransactionAsync()).CommitAsync();
            var count = 0;
            run.Db.ChangeTracker.DetectingAllChanges += (_, _) => count++;
            await run.SaveLineAsync();
            scans.Add(count);
            Send(run);
            count = 0;
            await run.SaveLineAsync();
            scans.Add(count);
        });

        await Stock.Get(key).Change();

        Assert.Equal(scans[0], scans[1]);
    }

    private static void AddToCount(Run run, int amount) => run.State.Value = new() { Count = run.State.Value.Count + amount };

    private static void Send(Run run) => run.Db.Messages().To<IMisspelled>($"to/{run.Key}/x").Send(journal => journal.Add("1"));

    private Task<int> CountMessagesAsync(string key) =>
        Stock.QueryAsync<int>("select count(*) from runtime.mesh_message where key = 'to/' || @key || '/x'", new { key });
}
