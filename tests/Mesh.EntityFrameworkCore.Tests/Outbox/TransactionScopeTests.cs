using System.Transactions;
using Mesh.Background;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary><c>SendAsync</c> and <c>EnqueueAsync</c> in a <see cref="TransactionScope"/>.</summary>
public sealed class TransactionScopeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string CountOrders = "select count(*) from shop.\"Orders\"";

    [PostgresFact]
    public async Task Send_BeforeOrAfterASave_CommitsOrRollsBackWithTheRow()
    {
        await using var app = await StartAsync();
        var orders = 0;

        foreach (var (sendsFirst, completes) in new[] { (true, false), (false, false), (true, true), (false, true) })
        {
            string job;
            using (var scope = BeginScope())
            {
                await (sendsFirst ? Task.CompletedTask : SaveOrderAsync(app));
                job = await GetMesh(app).EnqueueAsync<IJournal>(journal => journal.Add("1"));
                await SendAsync(app, job, "2");
                await (sendsFirst ? SaveOrderAsync(app) : Task.CompletedTask);
                Assert.Equal(0, await CountOutsideAsync(app, $"select count(*) from mesh_message where key = '{job}'"));
                if (completes)
                {
                    scope.Complete();
                    orders++;
                }
            }

            await (completes ? app.ExpectAsync(job, "1 2") : app.ExpectUntouchedAsync(job));
            Assert.Equal(orders, await app.QueryAsync(CountOrders));
        }
    }

    [PostgresFact]
    public async Task Send_WithAMessageId_IsADuplicateOnlyAfterACommit()
    {
        await using var app = await StartAsync();
        var duplicates = new List<string>();

        foreach (var line in new[] { "abandoned", "first", "repeated" })
        {
            using var scope = BeginScope();
            await SaveOrderAsync(app);
            await SendAsync(app, "a", line, new() { MessageId = "id", OnDuplicate = (_, _) => duplicates.Add(line) });
            if (line != "abandoned")
            {
                scope.Complete();
            }
        }

        await SendAsync(app, "a", "outside", new() { MessageId = "id" });
        await SendAsync(app, "a", "last");

        await app.ExpectAsync("a", "first last");
        Assert.Equal(["repeated"], duplicates);
        Assert.Equal(2, await app.QueryAsync(CountOrders));
    }

    [PostgresFact]
    public async Task Send_KnownMessageIdWithAnotherMethod_IsRejectedAndAbortsTheScope()
    {
        await using var app = await StartAsync();
        await SendAsync(app, "a", "first", new() { MessageId = "id" });

        using (BeginScope())
        {
            await SaveOrderAsync(app);
            var send = GetMesh(app).SendAsync(messages => messages.To<IJournal>("a").Send(journal => journal.Record(new("1"))), new() { MessageId = "id" });

            Assert.Equal(Reason.RequestIdReused, (await Assert.ThrowsAsync<MeshException>(send.AsTask)).Reason);
            Assert.Equal(TransactionStatus.Aborted, Transaction.Current!.TransactionInformation.Status);
        }

        await app.ExpectAsync("a", "first");
        Assert.Equal(0, await app.QueryAsync(CountOrders));
    }

    [PostgresTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Scope_ConnectionIsHeldOpenOrHasAnotherDataSource_FailsAndStoresNothing(bool holdsConnection)
    {
        await using var app = await StartAsync();
        await using var other = NpgsqlDataSource.Create(app.ConnectionString);
        var source = holdsConnection ? app.Services.GetRequiredService<NpgsqlDataSource>() : other;

        var error = await Assert.ThrowsAsync<TransactionAbortedException>(async () =>
        {
            using var scope = BeginScope();
            await using var connection = await source.OpenConnectionAsync();
            await using var insert = new NpgsqlCommand("insert into shop.\"Orders\" values (1, 'anna')", connection);
            await insert.ExecuteNonQueryAsync();
            await (holdsConnection ? Task.CompletedTask : connection.CloseAsync());
            await SendAsync(app, "a", "1");
            scope.Complete();
        });

        Assert.Equal(PostgresErrorCodes.ObjectNotInPrerequisiteState, Assert.IsType<PostgresException>(error.InnerException).SqlState);
        await app.ExpectUntouchedAsync("a");
        Assert.Equal(0, await app.QueryAsync(CountOrders));
    }

    [PostgresTheory]
    [InlineData(null, "no NpgsqlDataSource")]
    [InlineData("Enlist=false", "Enlist=false")]
    [InlineData("Database=postgres", "not this node's store")]
    public async Task Send_DataSourceCannotJoin_IsRefused(string? setting, string expected)
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var source = setting is null ? null : NpgsqlDataSource.Create($"{database};{setting}");
        await using var app = await ShopApp.StartAsync(database, services =>
        {
            services.AddDbContext<ShopDb>(options => options.UseNpgsql(database));
            if (source is not null)
            {
                services.AddSingleton(source);
            }
        });

        await AssertRefusedAsync(app, expected);
    }

    [PostgresFact]
    public async Task Send_ServerAllowsPreparedTransactions_IsRefused()
    {
        var server = new PostgresServer(["max_prepared_transactions=2"]);
        try
        {
            await server.InitializeAsync();
            await using var app = await StartAsync(server.ConnectionTo("public"));

            await AssertRefusedAsync(app, "max_prepared_transactions");
        }
        finally
        {
            await server.DisposeAsync();
        }
    }

    [PostgresFact]
    public async Task Send_TransactionHasEnded_IsRefused()
    {
        await using var app = await StartAsync();

        await AssertRefusedAsync(app, "has ended", () => Transaction.Current!.Rollback());
    }

    /// <summary>A scope's timeout can end the connection's transaction after all checks of the send.</summary>
    [PostgresFact]
    public async Task Insert_ConnectionHasNoTransaction_FailsInsteadOfCommitting()
    {
        await using var app = await StartAsync();
        var address = await app.Services.GetRequiredService<MeshOutbox>().PrepareAsync([], CancellationToken.None);
        await using var connection = await app.Services.GetRequiredService<NpgsqlDataSource>().OpenConnectionAsync();
        InboxItem item = new(Guid.NewGuid(), TimeSpan.FromHours(1), [new(new("journal", "a"), "add", "{}"u8.ToArray())]);

        var error = await Assert.ThrowsAsync<PostgresException>(
            () => PostgresEnlistedInbox.SendAsync(connection, address, [item], app.Clock.GetUtcNow(), CancellationToken.None));

        Assert.Equal(PostgresErrorCodes.NoActiveSqlTransaction, error.SqlState);
        await app.ExpectUntouchedAsync("a");
    }

    [PostgresFact]
    public async Task Send_WhileAnotherSendOfTheScopeRuns_IsRefused()
    {
        await using var app = await StartAsync();
        await using var blocker = await app.Services.GetRequiredService<NpgsqlDataSource>().OpenConnectionAsync();
        await using var blocking = await blocker.BeginTransactionAsync();
        await using var command = new NpgsqlCommand("lock table mesh_inbox", blocker);
        await command.ExecuteNonQueryAsync();

        using (var scope = BeginScope())
        {
            var first = SendAsync(app, "a", "first");
            var error = await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(app, "a", "second"));
            Mentions.All(error.Message, "another send");
            await blocking.RollbackAsync();
            await first;
            scope.Complete();
        }

        await app.ExpectAsync("a", "first");
    }

    private static TransactionScope BeginScope() =>
        new(TransactionScopeOption.Required, TimeSpan.FromMinutes(5), TransactionScopeAsyncFlowOption.Enabled);

    private static IMesh GetMesh(ShopApp app) => app.Services.GetRequiredService<IMesh>();

    private static Task SendAsync(ShopApp app, string key, string line, SendOptions options = default) =>
        GetMesh(app).SendAsync(messages => messages.To<IJournal>(key).Send(journal => journal.Add(line)), options).AsTask();

    private static Task<int> SaveOrderAsync(ShopApp app)
    {
        var db = app.CreateContext();
        db.Orders.Add(new() { CustomerName = "anna" });
        return db.SaveChangesAsync();
    }

    private static Task<long> CountOutsideAsync(ShopApp app, string sql) => ShopApp.QueryAsync($"{app.ConnectionString};Enlist=false", sql);

    private static async Task AssertRefusedAsync(ShopApp app, string expected, Action? before = null)
    {
        using (BeginScope())
        {
            before?.Invoke();
            var error = await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(app, "a", "1"));
            Mentions.All(error.Message, "TransactionScope", expected, "db.Messages()");
        }

        await app.ExpectUntouchedAsync("a");
    }

    private async Task<ShopApp> StartAsync(string? database = null)
    {
        database ??= await postgres.CreateDatabaseAsync();
        return await ShopApp.StartWithTablesAsync(database, services => services
            .AddSingleton(_ => NpgsqlDataSource.Create(database))
            .AddDbContext<ShopDb>((provider, options) => options
                .UseNpgsql(provider.GetRequiredService<NpgsqlDataSource>())
                .ConfigureWarnings(warnings => warnings.Ignore(CoreEventId.ManyServiceProvidersCreatedWarning))));
    }
}
