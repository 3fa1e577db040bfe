using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary><see cref="IMeshOutbox"/> with Dapper.</summary>
public sealed class AdoNetOutboxTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Write_CommittedAndNotified_DeliversInOrder()
    {
        await using var app = await ShopApp.StartWithTablesAsync(await postgres.CreateDatabaseAsync());

        await WriteAndExpectAsync(app);
    }

    [PostgresFact]
    public async Task Write_CommittedLateWithoutNotification_IsFoundByTheSweep()
    {
        await using var app = await ShopApp.StartAsync(await postgres.CreateDatabaseAsync());
        await using var slow = await OpenAsync(app.ConnectionString);
        await using var fast = await OpenAsync(app.ConnectionString);
        await using var first = await slow.BeginTransactionAsync();
        await using var second = await fast.BeginTransactionAsync();
        await app.Outbox.WriteAsync(first, messages => messages.To<IJournal>("a").Send(journal => journal.Add("early")));
        await app.Outbox.WriteAsync(second, messages => messages.To<IJournal>("a").Send(journal => journal.Add("late")));
        await second.CommitAsync();
        await app.ExpectAsync("a", "late", sweeps: true);

        await first.CommitAsync();

        await app.ExpectAsync("a", "late early", sweeps: true);
    }

    [PostgresFact]
    public async Task Write_RolledBackOrEnded_StoresNothing()
    {
        await using var app = await ShopApp.StartAsync(await postgres.CreateDatabaseAsync());
        await using var connection = await OpenAsync(app.ConnectionString);
        var transaction = await connection.BeginTransactionAsync();
        await app.Outbox.WriteAsync(transaction, Write);
        await transaction.RollbackAsync();

        var rolledBack = await Assert.ThrowsAsync<InvalidOperationException>(() => app.Outbox.WriteAsync(transaction, Write).AsTask());
        await transaction.DisposeAsync();
        var disposed = await Assert.ThrowsAsync<InvalidOperationException>(() => app.Outbox.WriteAsync(transaction, Write).AsTask());

        Mentions.Each([rolledBack.Message, disposed.Message], ["has ended"], ["has ended"]);
        await app.ExpectUntouchedAsync("a");
    }

    [PostgresFact]
    public async Task Write_NoTransactionOrOneOfAnotherDatabase_IsRefused()
    {
        await using var app = await ShopApp.StartAsync(await postgres.CreateDatabaseAsync());
        await using var other = await ShopApp.StartAsync(await postgres.CreateDatabaseAsync());
        await using var connection = await OpenAsync(other.ConnectionString);
        await using var foreign = await connection.BeginTransactionAsync();
        await using var sqlite = new SqliteConnection("Data Source=:memory:");
        await sqlite.OpenAsync();
        await using var ofSqlite = await sqlite.BeginTransactionAsync();

        var missing = await Assert.ThrowsAsync<ArgumentNullException>(() => app.Outbox.WriteAsync(null!, Write).AsTask());
        var provider = await Assert.ThrowsAsync<ArgumentException>(() => app.Outbox.WriteAsync(ofSqlite, Write).AsTask());
        var database = await Assert.ThrowsAsync<InvalidOperationException>(() => app.Outbox.WriteAsync(foreign, Write).AsTask());

        Mentions.Each(
            [missing.Message, provider.Message, database.Message], ["IMesh.SendAsync"], ["SqliteTransaction"], ["another Mesh cluster"]);
    }

    internal static async Task WriteAndExpectAsync(ShopApp app)
    {
        await using var connection = await OpenAsync(app.ConnectionString);
        await using var transaction = await connection.BeginTransactionAsync();
        await connection.ExecuteAsync("""insert into shop."Orders" ("CustomerName") values ('dapper')""", transaction: transaction);
        var receipt = await app.Outbox.WriteAsync(transaction, messages =>
        {
            foreach (var number in Enumerable.Range(0, 40))
            {
                messages.To<IJournal>("dapper").Send(journal => journal.Add($"{number}"));
            }
        });
        await transaction.CommitAsync();
        receipt.Notify();

        await app.ExpectAsync("dapper", string.Join(' ', Enumerable.Range(0, 40)));
        Assert.Equal(1, await app.QueryAsync("""select count(*) from shop."Orders" where "CustomerName" = 'dapper'"""));
    }

    private static void Write(IOutgoingMessages messages) => messages.To<IJournal>("a").Send(journal => journal.Add("1"));

    private static async Task<NpgsqlConnection> OpenAsync(string connectionString)
    {
        var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync();
        return connection;
    }
}

/// <summary>The application and the node behind a pooler in transaction mode.</summary>
public sealed class PgBouncerOutboxTests(PgBouncer pooler) : IClassFixture<PgBouncer>
{
    [PgBouncerFact]
    public async Task EntityFrameworkAndDapper_BehindAPooler_Deliver()
    {
        await using var app = await ShopApp.StartWithTablesAsync($"{pooler.ConnectionTo("postgres")};No Reset On Close=true");

        await OutboxSetupTests.SaveAndExpectAsync(app, app.CreateContext());
        await AdoNetOutboxTests.WriteAndExpectAsync(app);
    }
}
