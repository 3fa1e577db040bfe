using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>The application's connection is refused or read-only, while Mesh's own connections work.</summary>
public sealed class UnusableConnectionTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private readonly string _role = $"app_{Guid.NewGuid():N}";

    [PostgresFact]
    public Task MessageOrReminder_LoginIsRefused_UsesNoAttempt() => AssertUsesNoAttemptAsync("nologin", "login", "28000");

    [PostgresFact]
    public Task MessageOrReminder_ConnectionIsReadOnly_UsesNoAttempt() =>
        AssertUsesNoAttemptAsync("set default_transaction_read_only = on", "reset all", "25006");

    [PostgresFact]
    public Task MessageOrReminder_PooledConnectionsStayReadOnly_ConnectsAgain() =>
        AssertUsesNoAttemptAsync("set default_transaction_read_only = on", "reset all", "25006", isPooled: true);

    [PostgresFact]
    public async Task Call_LoginIsRefused_FailsOnceWithTheError()
    {
        await using var stock = await StartAsync("nologin");
        var key = stock.Scripts.Add(run => run.SaveLineAsync());

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());

        Assert.Equal((Outcome.HandlerFailed, 1), (failure.Outcome, stock.Scripts.CountAttempts(key)));
        Mentions.All(failure.Message, "28000");
    }

    [PostgresFact]
    public async Task Message_MethodCausesAReadOnlyError_IsParked()
    {
        await using var stock = await StartAsync("login");
        var other = await postgres.CreateDatabaseAsync();
        await using var replica = NpgsqlDataSource.Create($"{other};Options=-c default_transaction_read_only=on");
        Func<Run, Task>[] scripts =
        [
            run => run.Db.Database.ExecuteSqlRawAsync("set transaction read only; insert into lines (key) values ('own')"),
            run => run.Db.Database.ExecuteSqlRawAsync("set transaction read only"), // Mesh's commit fails
            async run =>
            {
                await run.SaveLineAsync();
                await using var command = replica.CreateCommand("create table copies (id int)");
                await command.ExecuteNonQueryAsync();
            },
        ];
        var keys = Array.ConvertAll(scripts, script => stock.Scripts.Add(script));

        foreach (var key in keys)
        {
            await stock.Get(key).SendChanges(1);
        }

        await Eventually.Async(
            () => stock.QueryAsync<bool>("select count(*) = 3 from runtime.mesh_message where state = 'failed'"),
            () => string.Join('\n', stock.Log.TakeLast(10)),
            TimeSpan.FromMinutes(1));
        Assert.Equal(0, await stock.QueryAsync<long>("select count(*) from lines"));
    }

    private async Task AssertUsesNoAttemptAsync(string fault, string repair, string sqlState, bool isPooled = false)
    {
        await using var stock = await StartAsync(fault, isPooled);
        Func<Run, Task>[] scripts =
        [
            run => run.SaveLineAsync(),
            async run => await (await run.Transaction.GetAsync()).Connection!.ExecuteAsync("insert into lines (key) values ('ado')"),
            run => run.Transaction.GetAsync().AsTask(), // only Mesh's commit writes
        ];
        var withoutContext = stock.Scripts.Add(scripts[1]);
        await stock.Cluster.SendAsync(messages => messages.To<ILedger>(withoutContext).Send(ledger => ledger.Write()));
        List<string> keys = [withoutContext];
        foreach (var script in scripts)
        {
            var (message, reminder) = (stock.Scripts.Add(script), stock.Scripts.Add(script));
            await stock.Get(message).SendChanges(1);
            await stock.Get(reminder).RemindToChange(TimeSpan.Zero);
            keys.AddRange(message, reminder);
        }

        await WaitUntilAsync(() => Task.FromResult(keys.TrueForAll(key => stock.Scripts.CountAttempts(key) >= 2)));
        await stock.QueryAsync<int>($"alter role {_role} {repair}");

        await WaitUntilAsync(async () => await stock.QueryAsync<bool>(
            "select (select count(*) from lines) = 5 and not exists (select from runtime.mesh_message)"));
        Mentions.Any(stock.Log, "rolled back", sqlState);

        Task WaitUntilAsync(Func<Task<bool>> condition) =>
            Eventually.Async(condition, () => string.Join('\n', stock.Log.TakeLast(10)), TimeSpan.FromMinutes(1));
    }

    private async Task<StockCluster> StartAsync(string fault, bool isPooled = false)
    {
        // Without a pool, each attempt gets the current settings of the role.
        var database = await postgres.CreateDatabaseAsync();
        var stock = await StockCluster.StartAsync(
            database,
            services => services
                .AddSingleton(_ => NpgsqlDataSource.Create($"{database};Username={_role};Pooling={isPooled}"))
                .AddDbContext<StockDb>((provider, options) => options.UseNpgsql(provider.GetRequiredService<NpgsqlDataSource>())),
            mesh => mesh.Set("mesh.service-defaults.message-attempts", "1").Set("mesh.service-defaults.reminder-attempts", "1"));
        await stock.QueryAsync<int>($"create role {_role} login in role mesh; alter role {_role} {fault}");
        return stock;
    }
}
