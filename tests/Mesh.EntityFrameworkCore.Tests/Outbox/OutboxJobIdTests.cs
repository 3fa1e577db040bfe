using Mesh.EntityFrameworkCore.Tests.Support;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

public sealed class OutboxJobIdTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Job_InTransactionsThatRollBack_IsNeitherEnqueuedNorCanceled()
    {
        const string Id = "welcome/17";
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var delay = TimeSpan.FromHours(1);

        await SaveAsync(commits: false, job => job.Enqueue(journal => journal.Add("rolled back")));
        await SaveAsync(commits: true, job => job.EnqueueAfter(delay, journal => journal.Add("kept")));
        await SaveAsync(commits: false, job => job.Cancel());
        await SaveAsync(commits: true, job => job.Enqueue(journal => journal.Add("duplicate")));
        await Eventually.Async(
            async () => await app.QueryAsync($"select count(*) from mesh_message where key = '{Id}' and not parked") == 0,
            () => "the job is not postponed, or its duplicate still exists",
            TimeSpan.FromMinutes(1));
        app.Clock.Advance(delay);

        await app.ExpectAsync(Id, "kept", sweeps: true);
        Assert.Equal(0, await app.QueryAsync($"select count(*) from mesh_message where key = '{Id}'"));
        Assert.Equal(1, await app.QueryAsync($"select count(*) from mesh_job_end where key = '{Id}' and state = 'succeeded'"));

        async Task SaveAsync(bool commits, Action<IMeshJobHandle<IJournal>> write)
        {
            var db = app.CreateContext();
            await using var transaction = await db.Database.BeginTransactionAsync();
            write(db.Messages().Job<IJournal>(Id));
            await db.SaveChangesAsync();
            await (commits ? transaction.CommitAsync() : transaction.RollbackAsync());
        }
    }
}
