using System.Collections.Concurrent;
using System.Data.Common;
using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>On a connection that has committed before, Mesh's final save begins the transaction, and the last batch is prepared.</summary>
public sealed class ReusedConnectionTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncLifetime
{
    private const string CountPrepared = "select count(*) from pg_prepared_statements where statement like 'with won%'";

    private readonly ConcurrentQueue<string> _commands = new();
    private NpgsqlDataSource? _source;
    private StockCluster _stock = null!;

    private bool HasLastCommandBegun => _commands.Last().Contains("declare mesh_commit", StringComparison.Ordinal);

    [PostgresFact]
    public async Task FinalSave_IsTheFirstWrite_BeginsTheTransactionWithItsLimit()
    {
        await StartAsync();
        var (line, timeout) = (new Line { Key = "generated" }, 0);
        var key = await AddAsync(run =>
        {
            run.Db.Add(line);
            run.Db.SavedChanges += (_, _) => timeout = run.Db.Database.GetDbConnection()
                .ExecuteScalar<int>("select setting::int from pg_settings where name = 'idle_in_transaction_session_timeout'");
        });

        await _stock.Get(key).Change();

        Assert.True(HasLastCommandBegun);
        Assert.NotEqual(0, timeout);
        Assert.Equal(line.Id, await _stock.QueryAsync<int>("select id from lines where key = 'generated'"));
        Assert.Equal(1, await QueryOnConnectionAsync(CountPrepared));
        await _stock.AssertStoredAsync(key, count: 1, rows: 1);
    }

    [PostgresFact]
    public async Task FinalSave_FailsOrIsFollowedByAMisuse_StoresNothing()
    {
        await StartAsync();
        Action<Run>[] faults =
        [
            run => run.Db.AddRange(new Line { Key = run.Key, Code = "a" }, new Line { Key = run.Key, Code = "a" }),
            run => run.Db.AddRange(new Line { Key = run.Key, LateCode = "a" }, new Line { Key = run.Key, LateCode = "a" }),
            run => run.Db.Remove(new Line { Id = int.MaxValue, Key = "already deleted" }),
            run => run.Db.SavedChanges += (_, _) => run.Db.Database.CurrentTransaction!.GetDbTransaction().Commit(),
            run => run.Db.SavedChanges += (_, _) => run.Db.Database.GetDbConnection().Execute("commit"),
            run => run.Db.SavedChanges += (_, _) => run.Db.Database.GetDbConnection().Execute("rollback; begin"),
        ];
        foreach (var fault in faults)
        {
            var key = await AddAsync(fault);

            var failure = await Assert.ThrowsAsync<MeshException>(async () => await _stock.Get(key).Change());

            Assert.Equal((Outcome.HandlerFailed, true), (failure.Outcome, HasLastCommandBegun));
            await _stock.AssertStoredAsync(key, count: 0, rows: 0);
        }
    }

    [PostgresFact]
    public async Task FinalSave_ClaimOrConnectionIsLost_RunsTheMethodAgain()
    {
        await StartAsync();
        var key = await AddAsync(_ => { });
        await _stock.Get(key).Change();

        await _stock.QueryAsync<int>($"update runtime.mesh_state set claim = claim # 1 where key = '{key}'");
        await _stock.Get(key).Change();
        await _stock.TerminateAsync(await QueryOnConnectionAsync("select pg_backend_pid()"));
        await _stock.Get(key).Change();

        Assert.Equal(5, _stock.Scripts.CountAttempts(key));
        await _stock.AssertStoredAsync(key, count: 3, rows: 3);
    }

    [PostgresFact]
    public async Task FinalSave_HasSeveralBatchesOrOnlyDeletes_StoresAll()
    {
        await StartAsync();
        var many = await AddAsync(run => run.Db.AddRange(Enumerable.Range(0, 1_500).Select(_ => new Line { Key = run.Key })));
        var deleting = _stock.Scripts.Add(async run => run.Db.Remove(await run.Db.Lines.FirstAsync(line => line.Key == many)));

        await _stock.Get(many).Change();
        await _stock.Get(deleting).Change();

        Assert.True(HasLastCommandBegun);
        await _stock.AssertStoredAsync(many, count: 1, rows: 1_500);
    }

    [PostgresFact]
    public Task Commit_AfterDiscardAll_StopsPreparing() => AssertStopsPreparingAsync(connection => connection.Execute("discard all"));

    [PostgresFact]
    public Task Commit_AfterUnprepareAll_StopsPreparing() => AssertStopsPreparingAsync(connection => connection.UnprepareAll());

    [PostgresFact]
    public async Task FinalSave_WithATransactionInterceptor_IsGuardedBeforeTheInterceptorRuns()
    {
        var interceptor = new GuardCounter();
        await StartAsync("", interceptor);

        await _stock.Get(await AddAsync(_ => { })).Change();

        Assert.Equal((3, false), (interceptor.Guards, HasLastCommandBegun));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await (_stock?.DisposeAsync() ?? default);
        await (_source?.DisposeAsync() ?? default);
    }

    private async Task AssertStopsPreparingAsync(Action<NpgsqlConnection> discard)
    {
        await StartAsync();
        var key = await AddAsync(_ => { });
        await using (var connection = await _source!.OpenConnectionAsync())
        {
            discard(connection);
        }

        await _stock.Get(key).Change();
        await _stock.Get(key).Change();

        Assert.Equal((3, 0), (_stock.Scripts.CountAttempts(key), await QueryOnConnectionAsync(CountPrepared)));
        await _stock.AssertStoredAsync(key, count: 2, rows: 2);
    }

    private async Task StartAsync(string settings = "", params IInterceptor[] interceptors)
    {
        var database = await postgres.CreateDatabaseAsync();
        _source = NpgsqlDataSource.Create($"{database};Maximum Pool Size=1;{settings}");
        _stock = await StockCluster.StartAsync(database, services => services.AddDbContextPool<StockDb>(options => options
            .UseNpgsql(_source)
            .AddInterceptors(interceptors)
            .LogTo(
                (id, _) => id == RelationalEventId.CommandExecuted || id == RelationalEventId.CommandError,
                logged => _commands.Enqueue(((CommandEventData)logged).Command.CommandText))));
    }

    /// <summary>Commits twice on the only connection, and returns a key whose method adds a row and runs an action.</summary>
    private async Task<string> AddAsync(Action<Run> action)
    {
        var other = _stock.Scripts.Add(run => run.SaveLineAsync());
        await _stock.Get(other).Change();
        await _stock.Get(other).Change();
        return _stock.Scripts.Add(run =>
        {
            run.AddLine();
            action(run);
            return Task.CompletedTask;
        });
    }

    private async Task<int> QueryOnConnectionAsync(string sql)
    {
        await using var connection = await _source!.OpenConnectionAsync();
        return await connection.ExecuteScalarAsync<int>(sql);
    }

    private sealed class GuardCounter : DbTransactionInterceptor
    {
        public int Guards { get; private set; }

        public override async ValueTask<DbTransaction> TransactionStartedAsync(
            DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default)
        {
            Guards += await connection.ExecuteScalarAsync<int>("select count(*) from pg_cursors where name = 'mesh_commit'");
            return result;
        }
    }
}
