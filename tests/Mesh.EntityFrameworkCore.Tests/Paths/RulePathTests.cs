using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using static Mesh.EntityFrameworkCore.Tests.Paths.RulePlaces;

namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>Each rule about contexts and transactions, on each path that it applies to.</summary>
public sealed class RulePathTests(RulePlaces places) : IClassFixture<RulePlaces>
{
    public static TheoryData<string> OnANode => ["endpoint", "call", "route", "message", "event", "job", "step"];

    public static TheoryData<string> OutsideAKey => ["endpoint", "call", "route", "message", "event", "job", "step", "no node"];

    public static TheoryData<string> InAKey => ["call", "route", "message", "event", "job", "reminder"];

    [PostgresTheory]
    [MemberData(nameof(OnANode))]
    public Task SendOrBackgroundChange_InATransaction_IsRefusedUntilItsEnd(string path) => places.RunAsync<IStatelessPlace>(path, async services =>
    {
        var db = services.GetRequiredService<StockDb>();
        await using (await BeginInHelperAsync(db))
        {
            await AssertRefusedAsync(() => ResumeAsync(services), "IMeshBackground.", "after the transaction");
            await AssertRefusedAsync(() => SendAsync(services), "db.Messages()", "after the transaction");
        }

        await using (await db.Database.BeginTransactionAsync())
        {
            await AssertRefusedAsync(() => SendAsync(services), "db.Messages()");
        }

        await SendAsync(services);
        await ResumeAsync(services);
    });

    [PostgresTheory]
    [MemberData(nameof(InAKey))]
    public Task WriteOutsideTheCommit_InAStatefulMethod_IsRefused(string path) => places.RunAsync<IPlainPlace>(path, async services =>
    {
        await AssertRefusedAsync(() => services.GetRequiredService<LineRepository>().AddAsync("plain"), "IMeshDb<StockDb>");
        await AssertRefusedAsync(() => ResumeAsync(services), "IMeshBackground.", "stateful service");
        await AssertRefusedAsync(() => SendAsync(services), "IMesh.SendAsync");
    });

    [PostgresTheory]
    [MemberData(nameof(OutsideAKey))]
    public Task Send_OutsideAKeyBeforeTheKeyIsGenerated_IsRefused(string path) => places.RunAsync<IStatelessPlace>(path, SendUnsetIdAsync);

    [PostgresTheory]
    [MemberData(nameof(InAKey))]
    public Task Send_InAKeyBeforeTheKeyIsGenerated_IsRefused(string path) => places.RunAsync<ITablePlace>(path, SendUnsetIdAsync);

    [PostgresTheory]
    [MemberData(nameof(OutsideAKey))]
    public Task Send_OutsideAKeyAfterARolledBackDeletion_IsRefused(string path) => places.RunAsync<IStatelessPlace>(path, async services =>
    {
        foreach (var acceptsLater in new[] { false, true })
        {
            var db = await RollBackADeletionAsync(services, "outside", acceptsLater);
            Send(db, "outside");
            await AssertRefusedAsync(() => db.SaveChangesAsync(), "rolled-back change of Line", "ChangeTracker.Clear()");
            db.ChangeTracker.Clear();
        }
    });

    [PostgresTheory]
    [MemberData(nameof(InAKey))]
    public async Task Method_AfterARolledBackDeletion_IsStoredOnlyIfTheContextWasCleared(string path)
    {
        foreach (var clears in new[] { false, true })
        {
            var key = $"{path} {clears}";
            await places.RunAsync<ITablePlace>(path, async services =>
            {
                var db = await RollBackADeletionAsync(services, key, acceptsLater: true);
                if (clears)
                {
                    db.ChangeTracker.Clear();
                }

                Send(db, key);
            });

            Assert.Equal(clears ? 2 : 0, await places.Stock.CountRowsAsync(key));
        }
    }

    [PostgresFact]
    public async Task CancelJobAsync_NodeLacksTheService_NamesAMethodThatWorks()
    {
        var services = places.Stock.Cluster.Nodes[0].Services;
        var mesh = services.GetRequiredService<IMesh>();
        var id = await mesh.EnqueueAsync<IMisspelled>(journal => journal.Add("1"));

        var refusal = await Assert.ThrowsAsync<MeshException>(() => mesh.CancelJobAsync<IMisspelled>(id).AsTask());

        Mentions.All(refusal.Message, "IMeshBackground.CancelJobAsync");
        Assert.True(await services.GetRequiredService<IMeshBackground>().CancelJobAsync("jornal", id));
    }

    private static async Task<IDbContextTransaction> BeginInHelperAsync(DbContext db) => await db.Database.BeginTransactionAsync();

    private static async Task SendAsync(IServiceProvider services) =>
        await services.GetRequiredService<IMesh>().SendAsync(messages => messages.To<IMisspelled>("a").Send(journal => journal.Add("1")));

    private static async Task ResumeAsync(IServiceProvider services) =>
        await services.GetRequiredService<IMeshBackground>().ResumeAsync(PauseTarget.Service("stock"));

    private static void Send(DbContext db, string key) => db.Messages().To<IMisspelled>(key).Send(journal => journal.Add("1"));

    private static async Task AssertRefusedAsync(Func<Task> action, params string[] words) =>
        Mentions.All((await Assert.ThrowsAsync<InvalidOperationException>(action)).Message, words);

    private static async Task SendUnsetIdAsync(IServiceProvider services)
    {
        var db = services.GetRequiredService<StockDb>();
        var line = db.Add(new Line { Key = "unset" }).Entity;
        Send(db, "shard-0");
        Mentions.All(Assert.Throws<InvalidOperationException>(() => Send(db, $"line-{line.Id}")).Message, "added Line");
        await db.SaveChangesAsync();
        Send(db, $"line-{line.Id}");
        await db.SaveChangesAsync();
    }

    private static async Task<StockDb> RollBackADeletionAsync(IServiceProvider services, string key, bool acceptsLater)
    {
        var db = services.GetRequiredService<StockDb>();
        var removed = new Line { Key = key };
        db.AddRange(new Line { Key = key }, removed);
        await db.SaveChangesAsync();
        await using var transaction = await db.Database.BeginTransactionAsync();
        db.Remove(removed);
        await db.SaveChangesAsync(acceptAllChangesOnSuccess: !acceptsLater);
        db.ChangeTracker.AcceptAllChanges();
        return db;
    }
}
