using Mesh.EntityFrameworkCore.Tests.Support;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

public sealed class OutboxJobIdTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string Id = "welcome/17";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [PostgresFact]
    public async Task Job_InTransactionsThatRollBack_IsNeitherEnqueuedNorCanceled()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());

        await SaveAsync(commits: false, job => job.Enqueue(journal => journal.Add("rolled back")));
        await SaveAsync(commits: true, job => job.EnqueueAfter(Hour, journal => journal.Add("kept")));
        await SaveAsync(commits: false, job => job.Cancel());
        await WaitUntilScheduledAsync(app);
        app.Clock.Advance(Hour);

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

    /// <summary>If the node is stopped, both rows are new when it first sees them, and only the order of the commits decides.</summary>
    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cancel_WrittenBeforeAnEnqueueAndCommittedAfterIt_CancelsThatJob(bool isNodeStopped)
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(connection);
        var (canceling, enqueuing) = (app.CreateContext(), app.CreateContext());
        await using var cancellation = await canceling.Database.BeginTransactionAsync();
        canceling.Messages().Job<IJournal>(Id).Cancel();
        await canceling.SaveChangesAsync();
        await using var enqueue = await enqueuing.Database.BeginTransactionAsync();
        enqueuing.Messages().Job<IJournal>(Id).EnqueueAfter(Hour, journal => journal.Add("canceled"));
        await enqueuing.SaveChangesAsync();

        if (isNodeStopped)
        {
            await app.Cluster.StopNode(app.Cluster.Nodes[0].Name);
            await ShopApp.Unwrap(enqueue).CommitAsync();
            await ShopApp.Unwrap(cancellation).CommitAsync();
            await app.Cluster.StartNode();
        }
        else
        {
            await enqueue.CommitAsync();
            await WaitUntilScheduledAsync(app);
            await cancellation.CommitAsync();
        }

        await app.Cluster.AdvanceAsync(2 * Hour);
        Assert.Equal(MeshJobState.Canceled, (await app.Cluster.Background.FindJobAsync("journal", Id))?.State);
        Assert.Equal(0, await app.QueryAsync("select count(*) from mesh_message"));
        await app.ExpectAsync(Id, "");
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CancelThenEnqueue_InOneTransaction_KeepsTheNewJob(bool usesOutbox)
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        db.Messages().Job<IJournal>(Id).EnqueueAfter(Hour, journal => journal.Add("old"));
        await db.SaveChangesAsync();
        await WaitUntilScheduledAsync(app);

        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            if (usesOutbox)
            {
                await app.Outbox.WriteAsync(ShopApp.Unwrap(transaction), Reschedule);
            }
            else
            {
                Reschedule(db.Messages());
                await db.SaveChangesAsync();
            }

            await transaction.CommitAsync();
        }

        await app.Cluster.AdvanceAsync(2 * Hour);
        await app.ExpectAsync(Id, "");
        await app.Cluster.AdvanceAsync(2 * Hour);
        await app.ExpectAsync(Id, "new");

        static void Reschedule(IOutgoingMessages messages)
        {
            messages.Job<IJournal>(Id).Cancel();
            messages.Job<IJournal>(Id).EnqueueAfter(3 * Hour, journal => journal.Add("new"));
        }
    }

    private static Task WaitUntilScheduledAsync(ShopApp app) => Eventually.Async(
        async () => await app.QueryAsync($"select count(*) from mesh_message where key = '{Id}' and state = 'scheduled'") == 1,
        () => "the job is not scheduled",
        TimeSpan.FromMinutes(1));
}
