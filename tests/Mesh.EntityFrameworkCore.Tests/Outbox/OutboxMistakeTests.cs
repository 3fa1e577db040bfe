using System.Text;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.EntityFrameworkCore.Tests.Rollbacks;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>Mistakes that lose or falsify a message are refused or reported, and similar correct code is not.</summary>
public sealed class OutboxMistakeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string NeverSaved = "Messages were never saved";

    [Theory]
    [InlineData("0", "{}", "")]
    [InlineData("order-0", "{}", "order")]
    [InlineData("a8-0", "{}", null)]
    [InlineData("3f2a-0", "{}", null)]
    [InlineData("acme/0", "{}", "")]
    [InlineData("a", """{"order":{"id":0,"name":"a"}}""", "")]
    [InlineData("a", """{"orderId":"00000000-0000-0000-0000-000000000000"}""", "Guid")]
    [InlineData("acme/00000000-0000-0000-0000-000000000000", "{}", "Guid")]
    [InlineData("a", """{"orderId":{"value":0}}""", "")]
    [InlineData("a", """{"orderIds":[7,0]}""", "")]
    [InlineData("a", """{"ids":[{"value":"00000000-0000-0000-0000-000000000000"}]}""", "Guid")]
    [InlineData("a", """{"price":{"value":0},"bids":[0],"stockById":{"7":0},"orderId":{"value":7,"version":0}}""", null)]
    [InlineData("10", """{"orderId":10,"paid":0,"zipId":"01234"}""", null)]
    public void UnsetIds_KeyAndJson_AreRecognized(string key, string json, string? expected) =>
        Assert.Equal(expected, UnsetIds.Find(key, Encoding.UTF8.GetBytes(json)).Select(id => id.IsGuid ? "Guid" : id.Entity).SingleOrDefault());

    [PostgresFact]
    public async Task Dispose_WithoutASaveAfterTheSend_WarnsWithAndWithoutAPool()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var app = await ShopApp.StartWithTablesAsync(
            connection, services => services.AddDbContextPool<ShopDb>(options => options.UseNpgsql(connection).UseMeshOutbox()));
        await UseAsync(saves: true);
        Assert.Equal(0, CountWarnings(app, NeverSaved));

        await UseAsync(saves: false);
        await using (var unpooled = new ShopDb(
            new DbContextOptionsBuilder().UseNpgsql(connection).UseApplicationServiceProvider(app.Services).UseMeshOutbox().Options))
        {
            unpooled.Messages().To<IShipping>("a").Send(shipping => shipping.StartAsync("parcel"));
        }

        Mentions.Any(app.Log, NeverSaved, "journal");
        Mentions.Any(app.Log, NeverSaved, "shipping");

        async Task UseAsync(bool saves)
        {
            await using var scope = app.Services.CreateAsyncScope();
            var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
            Send(db, "1");
            if (saves)
            {
                await db.SaveChangesAsync();
            }
        }
    }

    [PostgresFact]
    public async Task Commit_MessageIsUnsaved_IsRefusedUntilItIsSavedOrDiscarded()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        await using (var discarding = await db.Database.BeginTransactionAsync())
        {
            Send(db, "discarded");
            db.ChangeTracker.Clear();
            await discarding.CommitAsync();
        }

        await using var transaction = await db.Database.BeginTransactionAsync();
        db.Orders.Add(new());
        await db.SaveChangesAsync();
        Send(db, "1");

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => transaction.CommitAsync());

        Mentions.All(error.Message, "unsaved messages", "SaveChanges");
        Assert.Equal(0, await app.CreateContext().Orders.CountAsync());
        await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
        await transaction.CommitAsync();
        await app.ExpectAsync("a", "1");
    }

    [PostgresFact]
    public async Task Send_KeyIsNotGeneratedYet_IsRefusedUntilTheRowIsSaved()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        db.Messages().To<IJournal>("0").Send(journal => journal.Add("intended"));
        var order = db.Orders.Add(new()).Entity;
        Send(db, "no ID is sent");
        db.Messages().Publish("a", new Related(Guid.Empty, []));

        var refusal = Assert.Throws<InvalidOperationException>(() => db.Messages().To<IJournal>($"{order.Id}").Send(journal => journal.Add("early")));
        Assert.Throws<InvalidOperationException>(() => db.Messages().Publish($"{order.Id}", new OrderPlaced("early")));
        Assert.Throws<InvalidOperationException>(() => db.Messages().Publish("a", new Numbered(order.Id)));
        Assert.Throws<InvalidOperationException>(() => db.Messages().Publish("a", new Related(Guid.NewGuid(), [new(order.Id)])));
        Assert.Throws<InvalidOperationException>(() => db.Messages().Enqueue<IReceipts>(receipts => receipts.Send(order.Id, default)));
        await db.SaveChangesAsync();
        db.Messages().To<IJournal>($"{order.Id}").Send(journal => journal.Add("saved"));
        await db.SaveChangesAsync();

        Mentions.All(refusal.Message, "journal", "added Order", "call SaveChanges", "before you add the row");
        await app.ExpectAsync("0", "intended");
        await app.ExpectAsync($"{order.Id}", "saved");
    }

    [Theory]
    [InlineData("0", true)]
    [InlineData("00000000-0000-0000-0000-000000000000", false)]
    public void Send_StronglyTypedKeyOrGuidIsNotGeneratedYet_RefusesOnlyTheDefaultOfThatType(string key, bool isNumber)
    {
        Assert.Equal((isNumber, !isNumber), (IsRefused(new TypedRow()), IsRefused(new GuidRow())));

        bool IsRefused(object row)
        {
            using var db = new KeysDb();
            db.Add(row);
            return Record.Exception(() => new UnsetIds().ThrowIfInSend(db, new("journal", key), new("add", []))) is InvalidOperationException;
        }
    }

    [PostgresFact]
    public async Task Send_KeyIsNotGeneratedYetInAKeysMethod_IsRefusedOnEveryPath()
    {
        await using var stock = await StockCluster.StartAsync(await postgres.CreateDatabaseAsync());
        var outbox = stock.Cluster.Nodes[0].Services.GetRequiredService<IMeshOutbox>();
        var key = stock.Scripts.Add(async run =>
        {
            var line = run.Db.Add(new Line { Key = run.Key }).Entity;
            var transaction = await run.Transaction.GetAsync();
            Assert.Throws<InvalidOperationException>(() => SendId(run.Messages));
            Assert.Throws<InvalidOperationException>(() => SendId(run.Db.Messages()));
            await Assert.ThrowsAsync<InvalidOperationException>(async () => await outbox.WriteAsync(transaction, SendId));
            await run.Db.SaveChangesAsync();
            SendId(run.Messages);

            void SendId(IMessages messages) => messages.To<IMisspelled>($"line-{line.Id}").Send(journal => journal.Add("1"));
        });

        await stock.Get(key).Change();

        Assert.Equal("line-1", await stock.QueryAsync<string>("select string_agg(key, ' ') from runtime.mesh_message"));
    }

    [PostgresFact]
    public async Task Send_OwnKeyEndsWithZero_IsAccepted()
    {
        await using var stock = await StockCluster.StartAsync(await postgres.CreateDatabaseAsync());
        var key = stock.Scripts.Add(
            run =>
            {
                run.Db.Add(new Line { Key = run.Key });
                run.Messages.To<IMisspelled>(run.Key).Send(journal => journal.Add("1"));
                run.Db.Messages().Publish(run.Key, new OrderPlaced("tea"));
                return Task.CompletedTask;
            },
            "tea-0");

        await stock.Get(key).Change();

        Assert.Equal(1, await stock.QueryAsync<long>("select count(*) from runtime.mesh_message where key = 'tea-0'"));
    }

    [PostgresFact]
    public async Task Send_ManyMessagesHaveAnIntendedZero_ScansTheContextOnce()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var (db, scans) = (app.CreateContext(), 0);
        db.ChangeTracker.DetectingAllChanges += (_, _) => scans++;

        for (var count = 0; count < 100; count++)
        {
            db.Orders.Add(new());
            db.Messages().To<IJournal>("shard-0").Send(journal => journal.Add("1"));
        }

        Assert.Equal(1, scans);
    }

    [PostgresFact]
    public async Task Send_AfterAConcurrencyConflict_ThrowsUnlessTheTrackerWasCleared()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        Send(db, "first");
        await FailAsync();
        db.ChangeTracker.Clear();
        Send(db, "second");
        await FailAsync();

        var refusal = Assert.Throws<InvalidOperationException>(() => Send(db, "third"));
        db.Entry(db.Orders.Local.Single()).State = EntityState.Detached;
        await db.SaveChangesAsync();
        Send(db, "fourth");
        await db.SaveChangesAsync();

        Mentions.All(refusal.Message, "journal", "failed save", "ChangeTracker.Clear()");
        await app.ExpectAsync("a", "second fourth");

        Task FailAsync()
        {
            db.Orders.Update(new() { Id = 7 }); // no such row exists
            return Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());
        }
    }

    [PostgresFact]
    public async Task Send_AfterATransactionEndedBeforeItsSave_StoresOnlyTheOtherMessages()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());
        var db = app.CreateContext();
        Send(db, "before the transaction");
        await using (await db.Database.BeginTransactionAsync())
        {
            Send(db, "first attempt");
        }

        Send(db, "second attempt");
        await db.SaveChangesAsync();

        await app.ExpectAsync("a", "before the transaction second attempt");
    }

    [PostgresFact]
    public async Task Save_InterceptorSends_DeliversAndRespectsAFullMailbox()
    {
        var connection = await postgres.CreateDatabaseAsync();
        var sender = new SendingInterceptor { Send = context => Send(context, "2") };
        await using var app = await ShopApp.StartWithTablesAsync(connection, services => services.AddDbContext<ShopDb>(
            options => options.UseNpgsql(connection).AddInterceptors(sender).UseMeshOutbox()));
        var db = app.CreateContext();
        Send(db, "1");
        await db.SaveChangesAsync();
        await app.ExpectAsync("a", "1 2");
        await app.QueryAsync("""
            insert into mesh_message (service, key, kind, state, method, args)
            select 'journal', 'a', 'message', 'failed', 'add', '{}' from generate_series(1, 10000)
            """);
        sender.Send = context => Enumerable.Range(0, 200).ToList().ForEach(_ => Send(context, "3")); // a sample of the messages is checked
        db.Orders.Add(new());

        var error = await Assert.ThrowsAsync<MeshException>(() => db.SaveChangesAsync());

        Assert.Equal((Reason.Overloaded, 0), (error.Reason, await db.Orders.CountAsync()));
    }

    private static void Send(DbContext db, string line) => db.Messages().To<IJournal>("a").Send(journal => journal.Add(line));

    private static int CountWarnings(ShopApp app, string text) => app.Log.Count(line => line.Contains(text, StringComparison.Ordinal));

    public sealed record Numbered(int OrderId);

    public sealed record Related(Guid ParentId, IReadOnlyList<TypedId> OrderIds);

    public readonly record struct TypedId(int Value);

    private sealed class TypedRow
    {
        public TypedId Id { get; set; }
    }

    private sealed class GuidRow
    {
        public Guid Id { get; set; }
    }

    /// <summary>Only tracks rows, and never connects.</summary>
    private sealed class KeysDb() : DbContext(new DbContextOptionsBuilder().UseNpgsql().Options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<TypedRow>().Property(row => row.Id).HasConversion(id => id.Value, value => new(value)).UseIdentityByDefaultColumn();
            modelBuilder.Entity<GuidRow>().Property(row => row.Id).HasDefaultValueSql("gen_random_uuid()");
        }
    }
}
