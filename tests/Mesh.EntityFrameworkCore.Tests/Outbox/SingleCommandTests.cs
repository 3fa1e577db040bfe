using Dapper;
using Mesh.Background;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>A save of one row and one message or job is a single command, whose insert starts that work on the sender's node.</summary>
public sealed class SingleCommandTests(SharedPostgres postgres, PgBouncer pooler)
    : IClassFixture<SharedPostgres>, IClassFixture<PgBouncer>, IAsyncLifetime
{
    private const string RecordSuspects = """
        create table suspects (seq bigint);
        create function record_suspect() returns trigger language plpgsql as $$ begin insert into suspects values (new.seq); return null; end $$;
        create trigger record_suspect after update on mesh_message for each row when (new.crashes > 0) execute function record_suspect()
        """;

    private readonly BrokenSave _broken = new();
    private ShopApp _app = null!;
    private string? _jobId;

    /// <summary>Whether the work is a job, and the point of the fault.</summary>
    public static TheoryData<bool, SavePoint> Points
    {
        get
        {
            var points = new TheoryData<bool, SavePoint>();
            foreach (var point in Enum.GetValues<SavePoint>())
            {
                points.Add(false, point);
                points.Add(true, point);
            }

            return points;
        }
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _app?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [PostgresTheory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Save_ReceiverIsIdleHere_StartsTheWorkAndCountsBothRows(bool isJob, bool isSynchronous)
    {
        await StartAsync();
        var db = Prepare(isJob);

        Assert.Equal(2, isSynchronous ? SaveSynchronously(db) : await db.SaveChangesAsync());

        await AssertRanOnceAsync(isJob);
    }

    [PgBouncerFact]
    public async Task Save_PooledContextsWithRetriesBehindPgBouncer_StartsTheWork()
    {
        await ShopApp.QueryAsync(pooler.DirectConnectionTo("postgres"), "create database single");
        await StartAsync($"{pooler.ConnectionTo("single")};No Reset On Close=true", retries: true);

        await Prepare(isJob: false).SaveChangesAsync();

        AssertWasOffered();
        await AssertRanOnceAsync(isJob: false);
    }

    /// <summary>The node's clock stands still, apart from the pauses of the search for a job that is in transit.</summary>
    [PostgresTheory]
    [MemberData(nameof(Points))]
    public async Task Save_ConnectionIsLost_RunsCommittedWorkOnceWithoutACrashOrALease(bool isJob, SavePoint point)
    {
        await StartAsync();
        _broken.Arm(point);

        await Assert.ThrowsAsync<DbUpdateException>(() => Prepare(isJob).SaveChangesAsync());

        AssertWasOffered();
        await _app.Cluster.Settle();
        await _broken.DeliverAsync(_app.ConnectionString);
        await _app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(point == SavePoint.AfterCommit ? 0 : 5));
        await (point == SavePoint.BeforeCommand ? AssertNothingIsStoredAsync() : AssertRanOnceAsync(isJob));
    }

    [PostgresTheory]
    [InlineData(false, SavePoint.BeforeCommand)]
    [InlineData(true, SavePoint.BeforeCommand)]
    [InlineData(false, SavePoint.AfterCommit)]
    [InlineData(true, SavePoint.AfterCommit)]
    public async Task Retry_ConnectionIsLost_StoresTheRowAndRunsTheWorkOnce(bool isJob, SavePoint point)
    {
        await StartAsync(retries: true);
        _broken.Arm(point);

        var error = await Record.ExceptionAsync(() => Prepare(isJob).SaveChangesAsync());

        Assert.Equal(point == SavePoint.AfterCommit, error?.Message.Contains("already stored", StringComparison.Ordinal) == true);
        await AssertRanOnceAsync(isJob);
    }

    [PostgresTheory]
    [MemberData(nameof(Points))]
    public async Task Save_NodeIsKilled_RunsCommittedWorkOnceAfterTheRestart(bool isJob, SavePoint point)
    {
        await StartAsync();
        var node = _app.Cluster.Nodes[0].Name;
        _broken.Arm(point, () => _app.Cluster.KillNode(node));

        await Assert.ThrowsAnyAsync<Exception>(() => Prepare(isJob).SaveChangesAsync());

        AssertWasOffered();
        await _broken.DeliverAsync(_app.ConnectionString);
        await _app.Cluster.StartNode(node);
        await _app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        await (point == SavePoint.BeforeCommand ? AssertNothingIsStoredAsync() : AssertRanOnceAsync(isJob, mayHaveCrashed: true));
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Save_DeferredConstraintFails_RunsNothing(bool isJob)
    {
        await StartAsync();
        await AddTriggerAsync("constraint trigger test after insert", "deferrable initially deferred", "raise 'refused'");

        await Assert.ThrowsAsync<DbUpdateException>(() => Prepare(isJob).SaveChangesAsync());

        AssertWasOffered();
        await AssertNothingIsStoredAsync();
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Save_TriggerSkipsTheRow_StoresNoMessage(bool isSynchronous)
    {
        await StartAsync();
        await AddTriggerAsync("trigger test before insert", "", "return null");
        var db = Prepare(isJob: false);

        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(async () => _ = isSynchronous ? SaveSynchronously(db) : await db.SaveChangesAsync());

        await AssertNothingIsStoredAsync();
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Save_TriggerKeepsTheRow_RunsTheWorkOnce(bool isSynchronous)
    {
        await StartAsync();
        await AddTriggerAsync("trigger test before insert", "", "return new");
        var db = Prepare(isJob: true);

        Assert.Equal(2, isSynchronous ? SaveSynchronously(db) : await db.SaveChangesAsync());

        await AssertRanOnceAsync(isJob: true);
    }

    [PostgresFact]
    public async Task Save_TriggerIsNewerThanTheFirstSave_ReportsOneStoredMessageAndStoresNoFurtherOne()
    {
        await StartAsync();
        await Prepare(isJob: false).SaveChangesAsync();
        await AddTriggerAsync("trigger test before insert", "", "return null");

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Prepare(isJob: false).SaveChangesAsync());
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => Prepare(isJob: false).SaveChangesAsync());

        Mentions.All(error.Message, "is stored", "trigger");
        await _app.Cluster.WaitUntilIdleAsync();
        Assert.Equal("loaded relayed relayed", await _app.Cluster.Get<IJournal>("a").Show());
    }

    [PostgresFact]
    public async Task Save_EarlierMessageHasHadNoNotification_KeepsTheOrder()
    {
        await StartAsync();
        var db = _app.CreateContext();
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            await _app.Outbox.WriteAsync(ShopApp.Unwrap(transaction), messages => messages.To<IJournal>("a").Send(journal => journal.Add("early")));
            await transaction.CommitAsync();
        }

        await Prepare(isJob: false).SaveChangesAsync();

        AssertWasOffered();
        await _app.ExpectAsync("a", "loaded early relayed");
    }

    [PostgresFact]
    public async Task Save_ConnectionHasATransactionThatEfCoreDoesNotKnow_StartsNothing()
    {
        await StartAsync();
        var db = _app.CreateContext();
        db.Messages().Enqueue<IRelay>(relay => relay.Note("a"));
        await db.Database.OpenConnectionAsync();

        await using (await db.Database.GetDbConnection().BeginTransactionAsync())
        {
            await db.SaveChangesAsync();
        }

        await AssertNothingIsStoredAsync();
    }

    [PostgresFact]
    public async Task Save_WaitsForALock_LetsOtherMessagesOfTheKeyRun()
    {
        await StartAsync();
        await using var holder = new NpgsqlConnection($"{_app.ConnectionString};Pooling=false");
        await holder.OpenAsync();
        await using var transaction = await holder.BeginTransactionAsync();
        await holder.ExecuteScalarAsync<int>("""lock table shop."Orders"; select 1""");
        var blocked = Prepare(isJob: false).SaveChangesAsync();
        await Eventually.Async(() => _broken.LastCommand.Length > 0, () => "the save has sent no command", TimeSpan.FromMinutes(1));
        AssertWasOffered();

        await _app.Services.GetRequiredService<IMesh>().SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Add("other")));
        _app.Clock.Advance(TimeSpan.FromSeconds(1));

        await _app.ExpectAsync("a", "loaded other");
        await transaction.RollbackAsync();
        await blocked;
        await _app.ExpectAsync("a", "loaded other relayed");
        Assert.Equal(0, await _app.QueryAsync("select count(*) from suspects"));
    }

    [PostgresFact]
    public async Task CancelJobAsync_BeforeTheSaveHasItsAnswer_SignalsTheJob()
    {
        await StartAsync();
        var db = _app.CreateContext();
        var id = db.Messages().Enqueue<IRelay>(relay => relay.Wait(default));
        _broken.DelayAnswer(async () => Assert.True(await _app.Services.GetRequiredService<IMesh>().CancelJobAsync<IRelay>(id)));

        await db.SaveChangesAsync();

        AssertWasOffered();
        await _app.Cluster.WaitUntilIdleAsync();
        Assert.Equal(MeshJobState.Canceled, (await _app.Cluster.FindJobAsync<IRelay>(id))?.State);
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Save_InterceptorAddsCommentsAndTrimsSemicolons_RunsTheWorkOnce(bool isJob)
    {
        await StartAsync(interceptors: new SaveRewriter(text => $"{text.TrimEnd().TrimEnd(';')} -- app=shop", text => $"{text}select 1"));

        await Prepare(isJob).SaveChangesAsync();

        await AssertRanOnceAsync(isJob);
    }

    [PostgresFact]
    public async Task Save_InterceptorRemovesTheMessages_FailsAndStoresNothing()
    {
        await StartAsync(interceptors: new SaveRewriter(text => text, text => text[..text.IndexOf(';', StringComparison.Ordinal)]));

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Prepare(isJob: true).SaveChangesAsync());

        Mentions.All(error.Message, "interceptor");
        await AssertNothingIsStoredAsync();
    }

    [PostgresFact]
    public async Task Save_ConnectionIsOpenAndTriggerIsNew_StoresNoMessage()
    {
        await StartAsync();
        await Prepare(isJob: false).SaveChangesAsync();
        await AddTriggerAsync("trigger test before insert", "", "return null");
        var db = Prepare(isJob: false);
        await db.Database.OpenConnectionAsync();

        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());

        await AssertRanOnceAsync(isJob: false);
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Save_InterceptorBeginsATransaction_StartsNothingBeforeTheCommit(bool isJob)
    {
        await StartAsync(interceptors: new TransactionStarter());
        var db = Prepare(isJob);
        db.ChangeTracker.Entries<Order>().Single().State = EntityState.Detached;

        await db.SaveChangesAsync();
        await db.Database.RollbackTransactionAsync();

        await AssertNothingIsStoredAsync();
    }

    [Fact]
    public void Context_AnotherLibraryHasReplacedThePreparer_CannotBeUsed()
    {
        var options = new DbContextOptionsBuilder<ShopDb>().UseNpgsql().UseMeshOutbox().ReplaceService<ICommandBatchPreparer, OtherPreparer>();

        var error = Assert.Throws<InvalidOperationException>(() => new ShopDb(options.Options).Model);

        Mentions.All(error.Message, nameof(OtherPreparer), "UseMeshOutbox");
    }

    private static int SaveSynchronously(ShopDb db) => db.SaveChanges();

    private async Task StartAsync(string? connection = null, bool retries = false, params IInterceptor[] interceptors)
    {
        connection ??= await postgres.CreateDatabaseAsync();
        _app = await ShopApp.StartWithTablesAsync(connection, services => services.AddSingleton(_broken).AddDbContextPool<ShopDb>(options => options
            .UseNpgsql(connection, npgsql => _ = retries ? npgsql.EnableRetryOnFailure(1, TimeSpan.Zero, null) : npgsql)
            .ConfigureWarnings(warnings => warnings.Default(WarningBehavior.Throw).Log(CoreEventId.ManyServiceProvidersCreatedWarning))
            .ReplaceService<IInterceptors, BrokenSave.Hidden>()
            .AddInterceptors(interceptors)
            .UseMeshOutbox()));
        await _app.QueryAsync(RecordSuspects);
        await _app.Cluster.Get<IJournal>("a").Add("loaded");
        await WaitForOfferAsync(new(new("journal", "a"), "add", []));
        await WaitForOfferAsync(new(new("relay", "job"), "note", []) { Kind = WorkKind.Job });
    }

    /// <summary>A key answers before it is idle, and needs a further call if the node's first check of the store has followed its load.</summary>
    private async Task WaitForOfferAsync(OutgoingMessage probe)
    {
        RunOffer? offer = null;
        await Eventually.Async(
            async () =>
            {
                await _app.Cluster.Settle();
                await _app.Cluster.Get<IJournal>("a").Show();
                await _app.Cluster.Settle();
                return (offer = _app.Services.GetRequiredService<SenderStore>().TryOfferRun(probe)) is not null;
            },
            () => $"the node does not offer to run a message to {probe.To}",
            TimeSpan.FromMinutes(1));
        offer!.OnCommitted(null);
        await _app.Cluster.Settle();
    }

    /// <summary>Returns a context with an order, and with work that adds the line "relayed" to the journal.</summary>
    private ShopDb Prepare(bool isJob)
    {
        var db = _app.CreateContext();
        db.Orders.Add(new());
        if (isJob)
        {
            _jobId = db.Messages().Enqueue<IRelay>(relay => relay.Note("a"));
        }
        else
        {
            db.Messages().To<IJournal>("a").Send(journal => journal.Add("relayed"));
        }

        return db;
    }

    private Task<long> AddTriggerAsync(string kind, string options, string statement) => _app.QueryAsync($"""
        create function test() returns trigger language plpgsql as $$ begin {statement}; end $$;
        create {kind} on shop."Orders" {options} for each row execute function test()
        """);

    private void AssertWasOffered() => Assert.Matches("taken_at|lease_until", _broken.LastCommand);

    private async Task AssertRanOnceAsync(bool isJob, bool mayHaveCrashed = false)
    {
        await _app.ExpectAsync("a", "loaded relayed");
        await _app.Cluster.WaitUntilIdleAsync();
        Assert.Equal("loaded relayed", await _app.Cluster.Get<IJournal>("a").Show());
        Assert.Equal((1, 0), await CountRowsAsync());
        if (!mayHaveCrashed)
        {
            Assert.Equal(1, isJob ? (await _app.Cluster.FindJobAsync<IRelay>(_jobId!))?.Attempts : 1);
            Assert.Equal(0, await _app.QueryAsync("select count(*) from suspects"));
        }
    }

    private async Task AssertNothingIsStoredAsync()
    {
        await _app.Cluster.WaitUntilIdleAsync();
        Assert.Equal("loaded", await _app.Cluster.Get<IJournal>("a").Show());
        Assert.Equal((0, 0), await CountRowsAsync());
    }

    private async Task<(long Orders, long Messages)> CountRowsAsync() =>
        (await _app.QueryAsync("""select count(*) from shop."Orders" """), await _app.QueryAsync("select count(*) from mesh_message"));

    private sealed class OtherPreparer : ICommandBatchPreparer
    {
        public IEnumerable<ModificationCommandBatch> BatchCommands(IList<IUpdateEntry> entries, IUpdateAdapter updateAdapter) => [];

        public IEnumerable<ModificationCommandBatch> CreateCommandBatches(IEnumerable<IReadOnlyModificationCommand> commandSet, bool moreCommandSets) =>
            [];

        public void ResetState()
        {
        }

        public Task ResetStateAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;
    }
}
