using Dapper;
using Mesh.Keys;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>What happens when a method, its SQL or its connection fails.</summary>
[Collection(StockTests.Name)]
public sealed class TableFailureTests(StockFixture fixture)
{
    internal const string RaiseDeadlock = "do $$ begin raise exception 'deadlock' using errcode = '40P01'; end $$";

    private StockCluster Stock => fixture.Stock;

    [PostgresFact]
    public async Task ClaimLostOrStateStale_RollsBack_AndRunsTheMethodAgain()
    {
        foreach (var column in new[] { "claim", "version" })
        {
            var key = AddDisturbedOnce(run =>
                Stock.QueryAsync<int>($"update runtime.mesh_state set {column} = {column} # 1 where key = '{run.Key}'"));

            await Stock.Get(key).Change();

            await AssertStoredInSecondAttemptAsync(key);
        }
    }

    [PostgresFact]
    public async Task ConnectionLost_DuringTheLastBatch_RunsTheMethodAgain()
    {
        var key = AddDisturbedOnce(TerminateAsync);

        await Stock.Get(key).Change();

        await AssertStoredInSecondAttemptAsync(key);
    }

    [PostgresFact]
    public async Task ConnectionLost_MethodRetriesItsStatement_WritesNothingOutsideOfTheCommit()
    {
        var key = AddDisturbedOnce(async run =>
        {
            var connection = (await run.Transaction.GetAsync()).Connection!;
            await TerminateAsync(run);
            await Assert.ThrowsAnyAsync<Exception>(run.SaveLineAsync);
            await Assert.ThrowsAnyAsync<Exception>(() => run.Db.SaveChangesAsync());
            await Assert.ThrowsAnyAsync<Exception>(() => connection.ExecuteAsync("insert into lines (key) values (@Key)", new { run.Key }));
        });

        await Stock.Get(key).Change();

        await AssertStoredInSecondAttemptAsync(key);
    }

    [PostgresFact]
    public async Task MethodThrows_AfterASave_StoresNothing()
    {
        var key = AddDisturbedOnce(_ => throw new TimeZoneNotFoundException());

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());

        Assert.Equal(Outcome.HandlerFailed, failure.Outcome);
        await Stock.AssertStoredAsync(key, count: 0, rows: 0);
    }

    [PostgresFact]
    public async Task MethodRefuses_AfterCatchingAConstraintError_StoresOnlyTheRefusal()
    {
        var key = AddDisturbedOnce(async run =>
        {
            run.Db.AddRange(new Line { Key = run.Key, Code = run.Key }, new Line { Key = run.Key, Code = run.Key });
            await Assert.ThrowsAsync<DbUpdateException>(() => run.Db.SaveChangesAsync());
            throw MeshException.Refused("duplicate", "The code is taken.");
        });
        var stock = Stock.Cluster.Get<IStock>(key, new() { RequestId = "refused" });

        Assert.Equal("duplicate", (await Assert.ThrowsAsync<MeshException>(async () => await stock.Change())).Code);
        Assert.Equal("duplicate", (await Assert.ThrowsAsync<MeshException>(async () => await stock.Change())).Code);

        Assert.Equal(1, Stock.Scripts.CountAttempts(key));
        await Stock.AssertStoredAsync(key, count: 0, rows: 0);
    }

    [PostgresFact]
    public async Task MethodContinues_AfterItsFirstSaveHasFailed_StoresTheRest()
    {
        var key = Stock.Scripts.Add(async run =>
        {
            run.Db.AddRange(new Line { Key = run.Key, Code = run.Key }, new Line { Key = run.Key, Code = run.Key });
            await Assert.ThrowsAsync<DbUpdateException>(() => run.Db.SaveChangesAsync());
            run.Db.ChangeTracker.Clear();
            run.AddLine();
        });

        await Stock.Get(key).Change();

        await Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task ConstraintFails_AtOnceOrDeferred_FailsTheMethodAndLeavesTheStoreHealthy()
    {
        foreach (var isDeferred in new[] { false, true })
        {
            var key = Stock.Scripts.Add(run =>
            {
                Line Create() => isDeferred ? new() { Key = run.Key, LateCode = run.Key } : new() { Key = run.Key, Code = run.Key };
                run.Db.AddRange(Create(), Create());
                return Task.CompletedTask;
            });

            var failure = await Assert.ThrowsAsync<MeshException>(async () => await Stock.Get(key).Change());

            Assert.Equal(Outcome.HandlerFailed, failure.Outcome);
            Assert.Contains(PostgresErrorCodes.UniqueViolation, failure.Message, StringComparison.Ordinal);
            Assert.Null(Stock.Cluster.Nodes[0].Services.GetRequiredService<StoreHealth>().RequestError);
            await Stock.AssertStoredAsync(key, count: 0, rows: 0);
        }
    }

    [PostgresFact]
    public async Task Deadlock_BetweenTwoKeys_BothTakeEffectOnce()
    {
        TaskCompletionSource[] locked =
            [new(TaskCreationOptions.RunContinuationsAsynchronously), new(TaskCreationOptions.RunContinuationsAsynchronously)];
        var keys = Enumerable.Range(0, 2).Select(own => Stock.Scripts.Add(async run =>
        {
            var connection = (await run.Transaction.GetAsync()).Connection!;
            await connection.ExecuteAsync($"insert into lines (key) values (@Key); select pg_advisory_xact_lock({own})", new { run.Key });
            locked[own].TrySetResult();
            await locked[1 - own].Task;
            await connection.ExecuteAsync($"select pg_advisory_xact_lock({(run.Attempt == 1 ? 1 - own : own)})");
        })).ToArray();

        await Task.WhenAll(keys.Select(key => Stock.Cluster.Get<ILedger>(key).Write().AsTask()));

        Assert.Equal(3, keys.Sum(Stock.Scripts.CountAttempts));
        Assert.Equal((1, 1), (await Stock.CountRowsAsync(keys[0]), await Stock.CountRowsAsync(keys[1])));
    }

    [PostgresFact]
    public async Task DeadlockOrSerializationError_MethodTurnsItIntoARefusal_IsNotStoredAsAReply()
    {
        foreach (var sql in new[] { RaiseDeadlock, RaiseDeadlock.Replace("40P01", "40001", StringComparison.Ordinal) })
        {
            var key = AddDisturbedOnce(async run =>
            {
                await Assert.ThrowsAsync<PostgresException>(() => run.Db.Database.ExecuteSqlRawAsync(sql));
                throw MeshException.Refused("failed", "The database has failed.");
            });

            await Stock.Cluster.Get<IStock>(key, new() { RequestId = "deadlock" }).Change();

            await AssertStoredInSecondAttemptAsync(key);
        }
    }

    [PostgresFact]
    public async Task Deadlock_InAMessageOrAReminder_IsRetried()
    {
        var (message, reminder) = (AddDisturbedOnce(Deadlock), AddDisturbedOnce(Deadlock));

        await Stock.Get(message).SendChanges(1);
        await Stock.Get(reminder).RemindToChange(TimeSpan.Zero);

        await Stock.AssertEventuallyStoredAsync(message, 1);
        await Stock.AssertEventuallyStoredAsync(reminder, 1);
        Mentions.Any(Stock.Log, "Table changes were rolled back", "stock");
        Assert.Equal((2, 2), (Stock.Scripts.CountAttempts(message), Stock.Scripts.CountAttempts(reminder)));

        static Task Deadlock(Run run) => run.Db.Database.ExecuteSqlRawAsync(RaiseDeadlock);
    }

    [PostgresFact]
    public async Task ConnectionLost_InTheLastBatchOfAMessage_TakesEffectOnce()
    {
        var key = AddDisturbedOnce(TerminateAsync);

        await Stock.Get(key).SendChanges(2);

        await Stock.AssertEventuallyStoredAsync(key, 2);
    }

    [PostgresFact]
    public async Task DeferredConstraintFails_InAMessage_IsRetriedLikeAnyFailure()
    {
        var key = AddDisturbedOnce(run =>
        {
            run.Db.AddRange(new Line { Key = run.Key, LateCode = run.Key }, new Line { Key = run.Key, LateCode = run.Key });
            return Task.CompletedTask;
        });

        await Stock.Get(key).SendChanges(1);

        await Stock.AssertEventuallyStoredAsync(key, 1);
        Assert.Equal(2, Stock.Scripts.CountAttempts(key));
    }

    /// <summary>Returns a key whose method saves a row. In its first attempt, something else happens after that.</summary>
    private string AddDisturbedOnce(Func<Run, Task> disturb) => Stock.Scripts.Add(async run =>
    {
        await run.SaveLineAsync();
        await (run.Attempt == 1 ? disturb(run) : Task.CompletedTask);
    });

    private async Task TerminateAsync(Run run) =>
        await Stock.TerminateAsync(((NpgsqlConnection)(await run.Transaction.GetAsync()).Connection!).ProcessID);

    private Task AssertStoredInSecondAttemptAsync(string key)
    {
        Assert.Equal(2, Stock.Scripts.CountAttempts(key));
        return Stock.AssertStoredAsync(key, count: 1, rows: 1);
    }
}
