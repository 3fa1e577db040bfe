using System.Data.Common;
using System.Transactions;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>What <c>SaveChanges</c> stores and delivers.</summary>
public sealed class SaveChangesTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Save_RowMessageEventAndWorkflow_StoresAndDeliversAll()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();

        db.Orders.Add(new() { CustomerName = "anna" });
        db.Messages().To<IJournal>("a").Send(journal => journal.Add("it's; \"ü\"\0"));
        db.Messages().Publish("b", new OrderPlaced("1"));
        db.Messages().To<IShipping>("1").Send(shipping => shipping.StartAsync("parcel"));
        await db.SaveChangesAsync();

        await app.ExpectAsync("a", "it's; \"ü\"\0");
        await app.ExpectAsync("b", "placed-1");
        await app.ExpectAsync("shipped", "parcel"); // the workflow's step uses the outbox too
        Assert.IsType<Order>(Assert.Single(db.ChangeTracker.Entries()).Entity);
        Assert.Equal(1, await db.Orders.CountAsync());
    }

    [PostgresFact]
    public async Task Save_ManyMessagesToOneKey_ArriveInOrder()
    {
        await using var app = await StartAsync(npgsql => npgsql.MaxBatchSize(7));
        var db = app.CreateContext();

        foreach (var number in Enumerable.Range(0, 300))
        {
            db.Messages().To<IJournal>("a").Send(journal => journal.Add($"{number}"));
        }

        SaveSynchronously(db);

        await app.ExpectAsync("a", string.Join(' ', Enumerable.Range(0, 300)));
    }

    [PostgresFact]
    public async Task Save_RowFails_StoresNothingUntilTheRowIsCorrected()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        var order = db.Orders.Add(new() { CustomerName = "a name that is too long" }).Entity;
        db.Messages().To<IJournal>("a").Send(journal => journal.Add("1"));

        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        await app.ExpectUntouchedAsync("a");

        order.CustomerName = "anna";
        await db.SaveChangesAsync();
        await db.SaveChangesAsync();
        await app.ExpectAsync("a", "1");
    }

    [PostgresFact]
    public async Task Save_ChangeTrackerCleared_DiscardsTheMessages()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        db.Messages().To<IJournal>("a").Send(journal => journal.Add("1"));

        db.ChangeTracker.Clear();
        db.Orders.Add(new());
        await db.SaveChangesAsync();

        await app.ExpectUntouchedAsync("a");
    }

    [PostgresFact]
    public async Task Transaction_CommitsAfterALaterMessageWasDelivered_NotifiesAndDeliversItsMessages()
    {
        await using var app = await StartAsync();
        var (slow, fast) = (app.CreateContext(), app.CreateContext());
        await using var transaction = await slow.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable);
        slow.Messages().To<IJournal>("a").Send(journal => journal.Add("early"));
        await slow.SaveChangesAsync();
        slow.Messages().To<IJournal>("b").Send(journal => journal.Add("second"));
        await slow.SaveChangesAsync();
        fast.Messages().To<IJournal>("a").Send(journal => journal.Add("late"));
        await fast.SaveChangesAsync();
        await app.ExpectAsync("a", "late");
        await app.ExpectUntouchedAsync("b");

        await transaction.CommitAsync();

        await app.ExpectAsync("a", "late early");
        await app.ExpectAsync("b", "second");
    }

    [PostgresFact]
    public async Task Transaction_RolledBackBeforeAnotherCommits_NotifiesNobody()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Messages().To<IJournal>("a").Send(journal => journal.Add("1"));
            await db.SaveChangesAsync();
            await transaction.RollbackAsync();
        }

        await using (var transaction = await db.Database.BeginTransactionAsync())
        {
            db.Orders.Add(new());
            await db.SaveChangesAsync();
            await transaction.CommitAsync();
        }

        await app.ExpectUntouchedAsync("a");
    }

    [PostgresFact]
    public async Task TransactionScope_CompletedOrAbandoned_DeliversOnlyIfCompleted()
    {
        await using var app = await StartAsync();

        foreach (var key in new[] { "abandoned", "completed" })
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            var db = app.CreateContext();
            db.Messages().To<IJournal>(key).Send(journal => journal.Add("1"));
            await db.SaveChangesAsync();
            if (key == "completed")
            {
                scope.Complete();
            }
        }

        await app.ExpectAsync("completed", "1");
        await app.ExpectUntouchedAsync("abandoned");
    }

    [PostgresFact]
    public async Task Retry_ConnectionLostBeforeTheCommit_StoresRowAndMessageOnce()
    {
        var loss = new LostConnection();
        await using var app = await StartAsync(npgsql => npgsql.EnableRetryOnFailure(), loss);
        var db = app.CreateContext();
        db.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        loss.BeforeCommit = async connection =>
            await app.QueryAsync($"select pg_terminate_backend({((NpgsqlConnection)connection).ProcessID})::int");

        db.Orders.Add(new());
        db.Messages().To<IJournal>("a").Send(journal => journal.Add("1"));
        await db.SaveChangesAsync();

        await app.ExpectAsync("a", "1");
        Assert.Null(loss.BeforeCommit);
        Assert.Equal(1, await db.Orders.CountAsync());
    }

    [PostgresFact]
    public async Task Retry_CommitSucceededAndMessageWasDeletedMeanwhile_StoresNeitherRowNorMessageAgain()
    {
        var loss = new LostConnection();
        await using var app = await StartAsync(npgsql => npgsql.EnableRetryOnFailure(), loss);
        var db = app.CreateContext();
        db.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        loss.AfterCommit = async () =>
        {
            await app.ExpectAsync("a", "1", sweeps: true);
            Assert.Equal(0, await app.QueryAsync("select count(*) from mesh_message"));
        };

        db.Orders.Add(new()); // the database generates the key, so this row alone would be inserted twice
        db.Messages().To<IJournal>("a").Send(journal => journal.Add("1"));
        var error = await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());

        Mentions.All(error.Message, "already stored");
        Assert.Equal((1, 0), (await db.Orders.CountAsync(), await app.QueryAsync("select count(*) from mesh_message")));
        await app.ExpectAsync("a", "1");
    }

    [PostgresFact]
    public async Task Save_WithoutAcceptingChangesAndRolledBack_IsSavedAgain()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        db.Messages().To<IJournal>("a").Send(journal => journal.Add("1"));
        await using (await db.Database.BeginTransactionAsync())
        {
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        }

        await db.SaveChangesAsync();

        await app.ExpectAsync("a", "1");
    }

    [PostgresFact]
    public async Task Send_WithContext_PassesTheFiltersAndReachesTheReceiver()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();
        var acme = db.Messages().WithContext(new Tenant("acme"));

        var message = Assert.Throws<MeshException>(() => acme.To<IJournal>("globex").Send(journal => journal.Add("1")));
        var published = Assert.Throws<MeshException>(() => acme.Publish("globex", new OrderPlaced("1")));
        acme.To<IJournal>("acme").Send(journal => journal.Add("1"));
        db.Messages().To<IJournal>("acme").Send(journal => journal.Add("2"));
        acme.Publish("acme", new OrderPlaced("3"));
        await db.SaveChangesAsync();

        Assert.Equal(("forbidden", "forbidden"), (message.Code, published.Code));
        await app.ExpectAsync("acme", "acme:1 2 acme:placed-3");
        await app.ExpectUntouchedAsync("globex");
    }

    [PostgresFact]
    public async Task Send_InAStatefulMethod_IsRefusedButNotInAStatelessServiceThatItCalls()
    {
        await using var app = await StartAsync();
        var journal = app.Cluster.Get<IJournal>("a");

        Mentions.All(await journal.Misuse("context"), "DbContext.Messages()", "journal", "IMessages");
        Mentions.All(await journal.Misuse("outbox"), "IMeshOutbox", "journal", "IMessages");
        await journal.AddThroughRelay("b");

        await app.ExpectAsync("b", "relayed");
    }

    [PostgresFact]
    public async Task Save_MailboxIsFull_IsRejectedAndStoresNothing()
    {
        await using var app = await StartAsync();
        await app.QueryAsync("""
            insert into mesh_message (service, key, kind, state, method, args)
            select 'journal', 'a', 'message', 'failed', 'add', '{}' from generate_series(1, 10000)
            """);
        var db = app.CreateContext();
        db.Orders.Add(new());
        foreach (var number in Enumerable.Range(0, 200)) // the mailbox is counted for a sample of the messages
        {
            db.Messages().To<IJournal>("a").Send(journal => journal.Add($"{number}"));
        }

        var error = await Assert.ThrowsAsync<MeshException>(() => db.SaveChangesAsync());

        Assert.Equal((Outcome.Rejected, Reason.Overloaded, 0), (error.Outcome, error.Reason, await db.Orders.CountAsync()));
    }

    [PostgresFact]
    public async Task Save_NoNodeOffersTheService_WarnsAndRaisesAnAlarm()
    {
        await using var app = await StartAsync();
        var db = app.CreateContext();

        db.Messages().To<IMisspelled>("a").Send(journal => journal.Add("1"));
        await db.SaveChangesAsync();

        Mentions.Any(app.Log, "no node offers", "jornal");
        await Eventually.Async(
            () =>
            {
                app.Clock.Advance(TimeSpan.FromMinutes(10));
                return app.Cluster.Nodes[0].State.Alarms.Any(alarm => alarm is { Kind: "service-not-offered", Subject: "jornal" });
            },
            () => "no alarm is raised",
            TimeSpan.FromMinutes(1));
    }

    private static void SaveSynchronously(ShopDb db) => db.SaveChanges();

    private async Task<ShopApp> StartAsync(
        Action<Npgsql.EntityFrameworkCore.PostgreSQL.Infrastructure.NpgsqlDbContextOptionsBuilder>? configure = null,
        params IInterceptor[] interceptors)
    {
        var connection = await postgres.CreateDatabaseAsync();
        return await ShopApp.StartWithTablesAsync(connection, services => services.AddDbContext<ShopDb>(
            options => options.UseNpgsql(connection, configure).AddInterceptors(interceptors).UseMeshOutbox()));
    }

    /// <summary>Breaks one transaction at its commit.</summary>
    private sealed class LostConnection : DbTransactionInterceptor
    {
        public Func<DbConnection, Task>? BeforeCommit { get; set; }

        /// <summary>Runs after the commit, whose answer is then lost.</summary>
        public Func<Task>? AfterCommit { get; set; }

        public override async ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction,
            TransactionEventData eventData,
            InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            if (BeforeCommit is { } action)
            {
                BeforeCommit = null;
                await action(transaction.Connection!);
            }

            return result;
        }

        public override async Task TransactionCommittedAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            if (AfterCommit is { } action)
            {
                AfterCommit = null;
                await action();
                throw new NpgsqlException("Exception while reading from stream", new IOException());
            }
        }
    }
}
