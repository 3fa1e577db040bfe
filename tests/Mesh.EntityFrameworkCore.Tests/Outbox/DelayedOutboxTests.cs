using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>Delayed messages and their cancellations belong to the application's transaction.</summary>
public sealed class DelayedOutboxTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [PostgresFact]
    public async Task SendAfter_SavedCanceledAndRolledBack_RunsOnlyWhatWasCommitted()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        Array.ForEach(["kept", "canceled", "parked", "outbox"], Delay);
        await db.SaveChangesAsync();
        await db.SaveChangesAsync();
        await app.Cluster.WaitUntilIdleAsync();

        await using (await db.Database.BeginTransactionAsync())
        {
            Delay("rolled-back");
            db.Messages().To<IJournal>("a").CancelMessage("kept");
            await db.SaveChangesAsync();
        }

        db.Messages().To<IJournal>("a").CancelMessage("canceled");
        await db.SaveChangesAsync();
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            await app.Cluster.Nodes[0].Services.GetRequiredService<IMeshOutbox>()
                .WriteAsync(transaction.GetDbTransaction(), messages => messages.To<IJournal>("a").CancelMessage("outbox"));
            await transaction.CommitAsync();
        }

        await app.Cluster.WaitUntilIdleAsync();
        await app.Cluster.PauseAsync(PauseTarget.Service("journal"));
        db.Messages().To<IJournal>("a").CancelMessage("parked");
        await db.SaveChangesAsync();
        Assert.Equal(1, await app.QueryAsync(
            "with changed as (update mesh_message set parked = true returning 1) select count(*) from changed"));
        await app.Cluster.ResumeAsync(PauseTarget.Service("journal"));

        app.Clock.Advance(2 * Hour);
        await app.Cluster.WaitUntilIdleAsync();
        await app.ExpectAsync("a", "kept");

        // A further cancellation removes the parked cancellation together with the message.
        db.Messages().To<IJournal>("a").CancelMessage("parked");
        await db.SaveChangesAsync();
        await app.Cluster.WaitUntilIdleAsync();
        Assert.Equal(0, await app.QueryAsync(
            "select (select count(*) from mesh_message) + (select count(*) from mesh_state where wake is not null)"));

        void Delay(string text) => db.Messages().To<IJournal>("a").SendAfter(Hour, journal => journal.Add(text), text);
    }
}
