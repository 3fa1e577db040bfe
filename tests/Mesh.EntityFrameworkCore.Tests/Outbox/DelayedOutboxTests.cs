using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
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
        Array.ForEach(["kept", "canceled", "paused", "outbox"], Delay);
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
        db.Messages().To<IJournal>("a").CancelMessage("paused");
        await db.SaveChangesAsync();
        await app.Cluster.WaitUntilIdleAsync();
        Assert.Equal(1, await app.QueryAsync("select count(*) from mesh_message"));
        await app.Cluster.ResumeAsync(PauseTarget.Service("journal"));

        app.Clock.Advance(2 * Hour);
        await app.Cluster.WaitUntilIdleAsync();
        await app.ExpectAsync("a", "kept");
        Assert.Equal(0, await app.QueryAsync(
            "select (select count(*) from mesh_message) + (select count(*) from mesh_state where wake is not null)"));

        void Delay(string text) => db.Messages().To<IJournal>("a").SendAfter(Hour, journal => journal.Add(text), text);
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SendAtAndEnqueueAt_InATransaction_AreScheduledAtOnceAndKeepTheExactTime(bool usesOutbox)
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var stored = DateTimeOffset.FromUnixTimeSeconds(app.Clock.GetUtcNow().ToUnixTimeSeconds()) + Hour;
        var due = stored.AddTicks(1_234).ToOffset(TimeSpan.FromHours(5.5));
        var (db, job) = (app.CreateContext(), "");
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            if (usesOutbox)
            {
                await app.Outbox.WriteAsync(transaction.GetDbTransaction(), Write);
            }
            else
            {
                Write(db.Messages());
                await db.SaveChangesAsync();
            }

            var rows = db.Database.SqlQuery<string>($"""
                select concat_ws(' ', kind, state, extract(epoch from due)::float8, due = scheduled_for) as "Value" from mesh_message
                """);
            var seconds = stored.ToUnixTimeSeconds();
            Assert.Equal([$"job scheduled {seconds} t", $"message scheduled {seconds} t"], (await rows.ToListAsync()).Order());
            await transaction.CommitAsync();
        }

        await app.Cluster.AdvanceAsync(Hour / 2);
        Assert.Equal(2, await app.QueryAsync("select count(*) from mesh_message where state = 'scheduled'"));
        await app.Cluster.AdvanceAsync(Hour);
        await app.ExpectAsync("a", $"{due.UtcTicks}");
        await app.ExpectAsync(job, $"{due.UtcTicks}");

        void Write(IOutgoingMessages messages)
        {
            messages.To<IJournal>("a").SendAt(due, journal => journal.AddDueTime());
            job = messages.EnqueueAt<IJournal>(due, journal => journal.AddDueTime());
        }
    }
}
