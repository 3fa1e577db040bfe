using System.Collections.Concurrent;
using System.Data.Common;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

public sealed class TransactionInterceptorTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [PostgresFact]
    public async Task Interceptor_InAKeysMethod_SeesTheStartAndTheRealOutcome()
    {
        var (connection, audit) = (await postgres.CreateDatabaseAsync(), new Audit());
        await using var stock = await StockCluster.StartAsync(
            connection, services => services.AddDbContext<StockDb>(options => options.UseNpgsql(connection).AddInterceptors(audit)));
        await stock.QueryAsync<int>("alter table lines add who text default current_setting('app.who', true)");
        var withoutOwn = stock.Scripts.Add(run => run.SaveLineAsync());
        var withOwn = stock.Scripts.Add(async run =>
        {
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            await run.SaveLineAsync();
            await transaction.CommitAsync();
            audit.Events.Enqueue("returning");
            Assert.Equal(1, run.Attempt);
        });

        await stock.Get(withoutOwn).Change();
        await stock.Get(withOwn).Change();
        await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(withOwn).Change());

        Assert.Equal("started committed started returning committed started returning rolled-back", string.Join(' ', audit.Events));
        Assert.Equal(2, await stock.QueryAsync<int>("select count(*) from lines where who = 'anna'"));
    }

    [PostgresFact]
    public async Task Interceptor_SendsBeforeTheCommit_MessageIsStoredWithTheRowOrTheCallFails()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            connection,
            services => services.AddDbContext<StockDb>(
                options => options.UseNpgsql(connection).UseMeshOutbox().AddInterceptors(new SendBeforeCommit())));

        await AssertStoredAsync(1, run => Task.FromResult(run.Db.Add(new Line { Key = run.Key })));
        await AssertStoredAsync(1, CommitAsync);
        await AssertStoredAsync(0, async run =>
        {
            await CommitAsync(run);
            run.Db.ChangeTracker.Clear();
        });
        await AssertStoredAsync(0, async run =>
        {
            await CommitAsync(run);
            run.Db.ChangeTracker.AcceptAllChanges();
        });
        await AssertStoredAsync(0, async run =>
        {
            await CommitAsync(run);
            await using var rolledBack = await run.Db.Database.BeginTransactionAsync();
            await run.Db.SaveChangesAsync();
        });

        static async Task CommitAsync(Run run)
        {
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            await run.SaveLineAsync();
            await transaction.CommitAsync();
        }

        async Task AssertStoredAsync(int expected, Func<Run, Task> script)
        {
            var key = stock.Scripts.Add(script);
            var failure = await Record.ExceptionAsync(async () => await stock.Get(key).ChangeOnlyTables());
            var messages = await stock.QueryAsync<int>("select count(*) from runtime.mesh_message where key = @key", new { key });
            Assert.Equal((expected, expected), (await stock.CountRowsAsync(key), messages));
            Assert.Equal(expected == 0, failure?.Message.Contains("TransactionCommitting", StringComparison.Ordinal) == true);
        }
    }

    private sealed class SendBeforeCommit : DbTransactionInterceptor
    {
        public override ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            var line = eventData.Context!.Set<Line>().Local.Single();
            eventData.Context.Messages().To<IMisspelled>(line.Key).Send(journal => journal.Add($"{line.Id}"));
            return new(result);
        }
    }

    private sealed class Audit : DbTransactionInterceptor
    {
        public ConcurrentQueue<string> Events { get; } = new();

        public override async ValueTask<DbTransaction> TransactionStartedAsync(
            DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default)
        {
            await eventData.Context!.Database.ExecuteSqlRawAsync("set local app.who = 'anna'", cancellationToken);
            await RecordAsync("started");
            return result;
        }

        public override Task TransactionCommittedAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
            RecordAsync(Contracts.RunningCall.Own is null ? "committed" : "committed, and SendAsync would be refused");

        public override Task TransactionRolledBackAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
            RecordAsync("rolled-back");

        private Task RecordAsync(string name)
        {
            Events.Enqueue(name);
            return Task.CompletedTask;
        }
    }
}
