using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>Jobs in the application's transactions.</summary>
public sealed class OutboxJobTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [PostgresFact]
    public async Task Enqueue_InAContextAndInTheOutbox_RunsAndLeavesNoRow()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();

        await using var transaction = await db.Database.BeginTransactionAsync();
        db.Messages().Enqueue<IRelay>(relay => relay.Save("a"));
        await db.SaveChangesAsync();
        var receipt = await app.Outbox.WriteAsync(
            ShopApp.Unwrap(transaction), messages => messages.Enqueue<IRelay>(relay => relay.Save("b")));
        await transaction.CommitAsync();
        receipt.Notify();

        await app.ExpectAsync("a", "relayed");
        await app.ExpectAsync("b", "relayed");
        const string CountRows = "select (select count(*) from mesh_state where service = 'relay') "
            + "+ (select count(*) from mesh_message where service = 'relay')";
        await Eventually.Async(async () => await app.QueryAsync(CountRows) == 0, () => "a job has left a row", Patience);
    }

    [PostgresFact]
    public async Task Enqueue_RepeatedAfterARollback_StoresOnlyTheJobOfTheLastAttempt()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        await using (await db.Database.BeginTransactionAsync())
        {
            db.Messages().Enqueue<IJournal>(journal => journal.Add("first"));
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        }

        await using var transaction = await db.Database.BeginTransactionAsync();
        var id = db.Messages().Enqueue<IJournal>(journal => journal.Add("second"));
        await db.SaveChangesAsync();
        var stored = await db.Database.SqlQuery<string>($"select key as \"Value\" from mesh_message").ToListAsync();
        await transaction.CommitAsync();

        Assert.Equal([id], stored);
        await app.ExpectAsync(id, "second");
    }
}
