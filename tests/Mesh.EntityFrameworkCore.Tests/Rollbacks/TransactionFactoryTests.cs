using System.Data.Common;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>A context that replaces <see cref="IRelationalTransactionFactory"/>.</summary>
public sealed class TransactionFactoryTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public Task Factory_ReplacesAnyImplementation_IsUsed() =>
        AssertIsUsedAsync(options => options.ReplaceService<IRelationalTransactionFactory, OwnFactory>());

    [PostgresFact]
    public Task Factory_ReplacesTheDefaultImplementation_IsUsed() =>
        AssertIsUsedAsync(options => options.ReplaceService<IRelationalTransactionFactory, RelationalTransactionFactory, OwnFactory>());

    private static async Task RollBackASendAsync(StockDb db, IDbContextTransaction transaction)
    {
        await transaction.CreateSavepointAsync("item");
        db.Messages().To<IMisspelled>("a").Send(journal => journal.Add("1"));
        await transaction.RollbackToSavepointAsync("item");
    }

    /// <summary>In a key, savepoints still cover messages. Elsewhere, Mesh refuses to save those messages.</summary>
    private async Task AssertIsUsedAsync(Func<DbContextOptionsBuilder, DbContextOptionsBuilder> replace)
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            connection, services => services.AddDbContext<StockDb>(options => replace(options.UseNpgsql(connection)).UseMeshOutbox()));
        var key = stock.Scripts.Add(async run =>
        {
            await run.SaveLineAsync();
            await RollBackASendAsync(run.Db, run.Db.Database.CurrentTransaction!);
            await using var inner = await run.Db.Database.BeginTransactionAsync();
            run.State.Value = new() { Count = 100 };
        });

        await stock.Get(key).Change();
        await using var scope = stock.Cluster.Nodes[0].Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<StockDb>();
        await using var transaction = await db.Database.BeginTransactionAsync();
        await RollBackASendAsync(db, transaction);

        await stock.AssertStoredAsync(key, count: 1, rows: 1);
        Assert.Equal(0, await stock.QueryAsync<int>("select count(*) from runtime.mesh_message"));
        Assert.IsType<OwnTransaction>(transaction);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
        Mentions.All(refusal.Message, "jornal", "IRelationalTransactionFactory", "ChangeTracker.Clear()");
    }

    public sealed class OwnFactory(ISqlGenerationHelper sql) : IRelationalTransactionFactory
    {
        public RelationalTransaction Create(
            IRelationalConnection connection, DbTransaction transaction, Guid transactionId,
            IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool transactionOwned) =>
            new OwnTransaction(connection, transaction, transactionId, logger, transactionOwned, sql);
    }

    private sealed class OwnTransaction(
        IRelationalConnection connection, DbTransaction transaction, Guid id,
        IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool isOwned, ISqlGenerationHelper sql)
        : RelationalTransaction(connection, transaction, id, logger, isOwned, sql);
}
