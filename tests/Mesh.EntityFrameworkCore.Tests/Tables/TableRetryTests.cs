using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Keys;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Which failures in the database count as attempts, and how many connections background work takes.</summary>
public sealed class TableRetryTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    /// <summary>At the end of a transaction, runs the SQL in each new row.</summary>
    private const string LateSql = """
        create table late (sql text);
        create function run_late() returns trigger language plpgsql as $$ begin execute new.sql; return null; end $$;
        create constraint trigger run_late after insert on late initially deferred for each row execute function run_late()
        """;

    private const string Terminate = "select pg_terminate_backend(pg_backend_pid()), pg_sleep(10)";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly DateTimeOffset NotUtc = new(2026, 6, 1, 12, 0, 0, TimeSpan.FromHours(2));
    private static readonly string[] ClosingStates = ["53200", "53400", "58P01", "F0000", "XX000", "08P01"];

    /// <summary>Statements after which Npgsql closes a healthy connection, with a part of their errors.</summary>
    private static readonly (string Error, Func<Run, Task> Fail)[] BadStatements =
    [
        ("Offset", run => run.Db.Database.ExecuteSqlAsync($"select {NotUtc}")),
        ("Offset", On(connection => connection.ExecuteAsync("select @NotUtc", new { NotUtc }))),
        ("COPY", Execute("copy lines to stdout")),
        ("COPY", Execute("copy lines from stdin")),
        ("binary", On(connection => connection.BeginBinaryImportAsync("copy lines from stdin"))),
        ("binary", On(connection => connection.BeginTextExportAsync("copy lines to stdout (format binary)"))),
        ("Offset", On(async connection =>
        {
            await using var import = await connection.BeginBinaryImportAsync("copy late from stdin (format binary)");
            await import.StartRowAsync();
            await import.WriteAsync(NotUtc);
        })),
        .. ClosingStates.Select(state => (state, Execute(Raise(state)))),
        ("XX001", ExecuteAtCommit(Raise("XX001"))),
    ];

    /// <summary>Failures that look like those of the server or of other transactions.</summary>
    private static readonly (string Error, Func<Run, Task> Fail)[] LostTransactions =
    [
        ("57P01", Execute(Terminate)),
        ("57P01", ExecuteAtCommit(Terminate)),
        ("53100", Execute(Raise("53100"))),
        ("53300", Execute(Raise("53300"))),
        ("40P01", Execute(Raise("40P01"))),
        ("40P01", ExecuteAtCommit(Raise("40P01"))),
        ("Timeout", On(connection => connection.ExecuteAsync("select pg_sleep(30)", commandTimeout: 1))),
        ("caught", run => Assert.ThrowsAsync<PostgresException>(() => Execute(Raise("XX000"))(run))),
    ];

    [PostgresFact]
    public async Task Call_StatementClosesTheConnection_FailsOnceWithTheRealError()
    {
        await using var stock = await StartAsync(attempts: 2);
        foreach (var (error, fail) in BadStatements)
        {
            var key = stock.Scripts.Add(fail);

            var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());

            Assert.Equal((error, Outcome.HandlerFailed, 1), (error, failure.Outcome, stock.Scripts.CountAttempts(key)));
            Assert.Contains(error, failure.Message, StringComparison.Ordinal);
        }
    }

    [PostgresFact]
    public async Task MessageOrReminder_AlwaysFailsInTheDatabase_IsParkedAfterItsAttempts()
    {
        await using var stock = await StartAsync(attempts: 2);
        var cases = BadStatements.Concat(LostTransactions)
            .Select(bad => (bad.Error, Message: stock.Scripts.Add(bad.Fail), Reminder: stock.Scripts.Add(bad.Fail)))
            .ToArray();

        foreach (var (_, message, reminder) in cases)
        {
            await stock.Get(message).SendChanges(1);
            await stock.Get(reminder).RemindToChange(TimeSpan.Zero);
        }

        await WaitUntilParkedAsync(stock, 2 * cases.Length);
        Assert.All(ClosingStates, state => Mentions.Any(stock.Log, "parked", state));
        Assert.All(cases, one => Assert.Equal((2, 2), (stock.Scripts.CountAttempts(one.Message), stock.Scripts.CountAttempts(one.Reminder))));
    }

    [PostgresFact]
    public async Task Message_LosesItsConnection_LogsTheExceptionAndTheSqlState()
    {
        await using var stock = await StartAsync(attempts: 1);
        var key = stock.Scripts.Add(Execute(Terminate));

        await stock.Get(key).SendChanges(1);

        await WaitUntilParkedAsync(stock, 1);
        Mentions.Any(stock.Log, "parked", key, nameof(PostgresException), "57P01");
    }

    [PostgresFact]
    public async Task Message_MeetsADeadlock_KeepsItsPosition()
    {
        await using var stock = await StartAsync(attempts: 2);
        var lastFailures = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var key = stock.Scripts.Add(async run =>
        {
            await Execute(run.Attempt == 1 ? Raise("40P01") : "select 1")(run);
            if (run.Attempt == 3)
            {
                lastFailures.SetResult(await stock.QueryAsync<int>("select failures from runtime.mesh_message"));
            }
        });

        await stock.Get(key).SendChanges(2);

        Assert.Equal(0, await lastFailures.Task.WaitAsync(Patience)); // the message that runs last has never failed
    }

    [PostgresFact]
    public async Task Message_OnlyTheApplicationCannotConnect_UsesNoAttempt()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            database,
            services => services.AddDbContext<StockDb>(options => options.UseNpgsql($"{database};Username=limited")),
            mesh => mesh.Set("mesh.service-defaults.message-attempts", "1"));
        await stock.QueryAsync<int>("create role limited login connection limit 0 in role mesh");
        var key = stock.Scripts.Add(run => run.SaveLineAsync());

        await stock.Get(key).SendChanges(1);
        await WaitUntilAsync(stock, () => Task.FromResult(stock.Scripts.CountAttempts(key) >= 2));
        await stock.QueryAsync<int>("alter role limited connection limit -1");

        await stock.AssertEventuallyStoredAsync(key, 1);
    }

    [PostgresFact]
    public async Task Outage_OfAnHourOrOfAMoment_UsesNoAttempt()
    {
        foreach (var minutes in new[] { 60, 0 })
        {
            var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
            await using var stock = await StartAsync(attempts: 1, clock);
            var (waiting, failed, hasBegun) = (0, 0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            var (message, reminder) = (stock.Scripts.Add(WriteAcrossOutageAsync), stock.Scripts.Add(WriteAcrossOutageAsync));
            await stock.Get(message).SendChanges(1);
            await stock.Get(reminder).RemindToChange(TimeSpan.Zero);
            await WaitUntilAsync(stock, () => Task.FromResult(Volatile.Read(ref waiting) == 2));

            await DisconnectAsync(stock, allowsConnections: minutes == 0);
            hasBegun.SetResult();
            await WaitUntilAsync(stock, () => Task.FromResult(Volatile.Read(ref failed) == 2));
            var health = stock.Cluster.Nodes[0].Services.GetRequiredService<StoreHealth>();
            if (minutes > 0)
            {
                Assert.False(await health.CheckAsync(CancellationToken.None));
                clock.Advance(TimeSpan.FromMinutes(minutes));
            }

            await DisconnectAsync(stock, allowsConnections: true);
            await WaitUntilAsync(stock, async () =>
            {
                clock.Advance(TimeSpan.FromMilliseconds(100));
                return await stock.QueryAsync<int>("select count(*) from lines") == 2;
            });
            Assert.Equal(0, await stock.QueryAsync<int>("select count(*) from runtime.mesh_message"));

            async Task WriteAcrossOutageAsync(Run run)
            {
                await run.SaveLineAsync();
                Interlocked.Increment(ref waiting);
                await hasBegun.Task;
                try
                {
                    await Execute("select 1")(run);
                }
                catch (NpgsqlException)
                {
                    Interlocked.Increment(ref failed);
                    throw;
                }
            }
        }
    }

    [PostgresFact]
    public async Task Backlog_OfTwoServices_TakesAQuarterOfThePool()
    {
        await using var stock = await StartAsync(attempts: 1);
        var (open, mayEnd) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var keys = Enumerable.Range(0, 60).Select(_ => stock.Scripts.Add(async run =>
        {
            await Execute("insert into lines (key) values ('backlog')")(run);
            Interlocked.Increment(ref open);
            await mayEnd.Task;
        })).ToArray();

        await stock.Get(stock.Scripts.Add(run => run.SaveLineAsync())).Change(); // the node learns the size of the pool
        await stock.Cluster.SendAsync(messages =>
        {
            foreach (var key in keys)
            {
                messages.To<IStock>(key).Send(service => service.Change());
                messages.To<ILedger>(key).Send(service => service.Write());
            }
        });
        await WaitUntilAsync(stock, () => Task.FromResult(Volatile.Read(ref open) >= 25));
        await stock.Get(stock.Scripts.Add(run => run.SaveLineAsync())).Change();

        Assert.InRange(Volatile.Read(ref open), 25, 26); // the second service gets a place even if the first has all
        Mentions.Any(stock.Log, "Connection budget reached");
        mayEnd.SetResult();
        await WaitUntilAsync(stock, async () => await stock.CountRowsAsync("backlog") == 120);
    }

    private static string Raise(string state) => $"do $$ begin raise exception 'bad' using errcode = '{state}'; end $$";

    private static Func<Run, Task> On(Func<NpgsqlConnection, Task> use) =>
        async run => await use((NpgsqlConnection)(await run.Transaction.GetAsync()).Connection!);

    private static Func<Run, Task> Execute(string sql) => On(connection => connection.ExecuteAsync(sql));

    private static Func<Run, Task> ExecuteAtCommit(string sql) =>
        On(connection => connection.ExecuteAsync("insert into late values (@sql)", new { sql }));

    private static Task WaitUntilAsync(StockCluster stock, Func<Task<bool>> condition) =>
        Eventually.Async(condition, () => string.Join('\n', stock.Log.TakeLast(10)), Patience);

    private static Task WaitUntilParkedAsync(StockCluster stock, int count) => WaitUntilAsync(
        stock, async () => await stock.QueryAsync<int>("select count(*) from runtime.mesh_message where state = 'failed'") == count);

    /// <summary>Ends all connections to the cluster's database, as a restart of the server does.</summary>
    private async Task DisconnectAsync(StockCluster stock, bool allowsConnections)
    {
        var name = new NpgsqlConnectionStringBuilder(stock.ConnectionString).Database;
        await using var connection = new NpgsqlConnection($"{postgres.Server.ConnectionTo("public")};Pooling=false");
        await connection.ExecuteAsync($"alter database {name} allow_connections false");
        await WaitUntilAsync(stock, async () => await connection.ExecuteScalarAsync<int>(
            "select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = @name", new { name }) == 0);
        await connection.ExecuteAsync($"alter database {name} allow_connections {allowsConnections}");
    }

    private async Task<StockCluster> StartAsync(int attempts, TimeProvider? clock = null)
    {
        // With this cancellation timeout, Npgsql closes the connection after a command has timed out.
        var database = await postgres.CreateDatabaseAsync();
        var stock = await StockCluster.StartAsync(
            database,
            services => services
                .AddSingleton(_ => NpgsqlDataSource.Create($"{database};Cancellation Timeout=-1"))
                .AddDbContext<StockDb>((provider, options) => options.UseNpgsql(provider.GetRequiredService<NpgsqlDataSource>())),
            mesh => mesh
                .Set("mesh.service-defaults.message-attempts", $"{attempts}")
                .Set("mesh.service-defaults.reminder-attempts", $"{attempts}")
                .Set("mesh.service-defaults.background-timeout", "2h"),
            clock);
        await stock.QueryAsync<int>(LateSql);
        return stock;
    }
}
