using System.Collections.Concurrent;
using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Keys;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Steps and messages share the budget of connections. The pool has 16 connections, so the budget is 4.</summary>
public sealed class SharedBudgetTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const int Budget = 4;
    private const int Jobs = 20;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new(TimeProvider.System.GetUtcNow());
    private readonly ConcurrentDictionary<string, Func<StepContext, Task>> _bodies = new();

    [MeshService("report")]
    public interface IReport : IWorkflow<string>;

    [MeshService("export")]
    public interface IExport : IWorkflow<string>;

    [PostgresFact]
    public async Task Work_WithAndWithoutConnections_WaitsOnlyForConnections()
    {
        await using var stock = await StartAsync();
        var budget = stock.Cluster.Nodes[0].Services.GetRequiredService<ConnectionBudget>();
        var callee = stock.Scripts.Add(run => run.SaveLineAsync());
        await stock.Get(callee).Change();

        await AssertLimitedAsync("observed", async (step, hold) =>
        {
            await step.Services.GetRequiredService<StockDb>().Database.OpenConnectionAsync(step.CancellationToken);

            // Neither a second connection nor a call needs another place.
            await using var scope = step.Services.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<StockDb>().Database.ExecuteSqlRawAsync("select 1", step.CancellationToken);
            await stock.Get(callee).ChangeOnlyTables();
            await hold();
        });
        await AssertLimitedAsync("source", async (step, hold) =>
        {
            await using var connection = await step.Services.GetRequiredService<NpgsqlDataSource>().OpenConnectionAsync(step.CancellationToken);
            await hold();
        });
        await AssertLimitedAsync("plain", async (step, hold) =>
        {
            await step.Services.GetRequiredService<PlainDb>().Database.OpenConnectionAsync(step.CancellationToken);
            await hold();
        });
        await AssertLimitedAsync("configured", async (step, hold) =>
        {
            await step.Services.GetRequiredService<SelfConfiguredDb>().Database.OpenConnectionAsync(step.CancellationToken);
            await hold();
        });

        // All of this work must wait for another system at the same time.
        var (waiting, answer) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var keys = Enumerable.Range(0, Jobs).Select(_ => stock.Scripts.Add(async run =>
        {
            await run.Db.Set<Line>().CountAsync();
            await WaitForAnswerAsync();
            await run.SaveLineAsync();
        })).ToArray();
        await stock.Cluster.SendAsync(messages => Array.ForEach(keys, key => messages.To<IStock>(key).Send(service => service.Change())));
        _bodies["idle"] = async step =>
        {
            await using (var connection = await step.Services.GetRequiredService<NpgsqlDataSource>().OpenConnectionAsync())
            {
                await connection.ExecuteAsync("select 1");
            }

            await WaitForAnswerAsync();
        };
        await StartJobsAsync("idle", Jobs);
        await WaitUntilAsync(() => Volatile.Read(ref waiting) == 2 * Jobs && budget.Count.Running == 0);
        answer.SetResult();
        await stock.Cluster.WaitUntilIdleAsync();
        Assert.All(keys, key => Assert.Equal(1, stock.Scripts.CountAttempts(key)));

        Task WaitForAnswerAsync()
        {
            Interlocked.Increment(ref waiting);
            return answer.Task;
        }

        async Task AssertLimitedAsync(string name, Func<StepContext, Func<Task>, Task> body)
        {
            var (holding, mayEnd) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            _bodies[name] = step => body(step, () => Task.CompletedTask);
            await stock.Cluster.Get<IReport>($"{name}-first").StartAsync(name);
            await stock.Cluster.WaitUntilIdleAsync();
            _bodies[name] = step => body(step, () =>
            {
                Interlocked.Increment(ref holding);
                return mayEnd.Task;
            });

            await StartJobsAsync(name, Jobs);

            // A step of an unobserved pool loses its place if a slow machine delays its connection, so only that count is not exact.
            await Eventually.Async(
                () => Task.FromResult(Volatile.Read(ref holding) >= Budget && Volatile.Read(ref holding) + budget.Waiting == Jobs),
                () => $"{name}: {holding} steps hold a connection, {budget.Waiting} wait, and the places are {budget.Count}",
                Patience);
            Assert.InRange(holding, Budget, name == "observed" ? Budget : Jobs - 1);
            mayEnd.SetResult();
            await stock.Cluster.WaitUntilIdleAsync();
            Assert.Equal((Jobs, 0), (holding, budget.Count.Running));
        }

        Task StartJobsAsync(string name, int count) => Task.WhenAll(
            Enumerable.Range(0, count).Select(number => stock.Cluster.Get<IReport>($"{name}-{number}").StartAsync(name).AsTask()));
    }

    [PostgresFact]
    public async Task Step_WaitsLongerThanItsTimeout_UsesNoAttempt()
    {
        await using var stock = await StartAsync();
        var budget = stock.Cluster.Nodes[0].Services.GetRequiredService<ConnectionBudget>();
        budget.AddPool(typeof(StockDb), () => 4 * Budget);
        var attempt = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        _bodies["late"] = step => Task.FromResult(attempt.TrySetResult(step.Attempt));
        var holders = Enumerable.Range(0, Budget).Select(_ => new ConnectionLease(budget, "report")).ToList();
        holders.ForEach(holder => holder.OpenNow("connection"));
        await stock.Cluster.Get<IReport>("late").StartAsync("late");

        // The log line follows the stop of the step's timer, while the count of waiters precedes it.
        await WaitUntilAsync(() => stock.Log.Any(line => line.Contains("Connection budget reached", StringComparison.Ordinal)));

        _clock.Advance(Report.Options.Timeout * 2);
        holders.ForEach(holder => holder.Dispose());

        // The jump can also end the step's lease. The step then begins only after a pause.
        await AdvanceUntilAsync(attempt.Task);
        Assert.Equal(1, await attempt.Task);
    }

    [PostgresFact]
    public async Task Step_PoolInTheConstructor_WaitsUnlessItsNameIsKnownToRunNoCommand()
    {
        await using var stock = await StartAsync();
        var budget = stock.Cluster.Nodes[0].Services.GetRequiredService<ConnectionBudget>();
        await stock.Cluster.Get<IExport>("first-query").StartAsync("query");
        await stock.Cluster.Get<IExport>("first-http").StartAsync("http");
        await stock.Cluster.WaitUntilIdleAsync();
        var holders = Enumerable.Range(0, Budget).Select(_ => new ConnectionLease(budget, "export")).ToList();
        holders.ForEach(holder => holder.OpenNow("connection"));
        var hasRun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _bodies["http"] = _ => Task.FromResult(hasRun.TrySetResult());

        await stock.Cluster.Get<IExport>("query").StartAsync("query");
        await stock.Cluster.Get<IExport>("unknown").StartAsync("unknown");
        await stock.Cluster.Get<IExport>("http").StartAsync("http");

        await hasRun.Task.WaitAsync(Patience);
        await WaitUntilAsync(() => budget.Waiting == 2);
        holders.ForEach(holder => holder.Dispose());
        await stock.Cluster.WaitUntilIdleAsync();
        Assert.Equal((0, 0), (budget.Count.Running, budget.Waiting));
    }

    [PostgresFact]
    public async Task Step_DrainInterruptsItsWait_StillHasItsFirstRun()
    {
        await using var stock = await StartAsync();
        var node = stock.Cluster.Nodes[0];
        var budget = node.Services.GetRequiredService<ConnectionBudget>();
        budget.AddPool(typeof(StockDb), () => 4 * Budget);
        Enumerable.Range(0, Budget).ToList().ForEach(_ => budget.AcquireNow("report"));
        var run = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        _bodies["late"] = step => Task.FromResult(run.TrySetResult(step.Run));
        await stock.Cluster.Get<IReport>("late").StartAsync("late");
        await WaitUntilAsync(() => budget.Waiting == 1);
        await stock.Cluster.StartNode();

        await stock.Cluster.StopNode(node.Name);

        await AdvanceUntilAsync(run.Task);
        Assert.Equal(1, await run.Task);
    }

    [PostgresFact]
    public async Task Step_PausedDuringItsWait_BeginsOnlyAfterTheResume()
    {
        await using var stock = await StartAsync();
        var budget = stock.Cluster.Nodes[0].Services.GetRequiredService<ConnectionBudget>();
        budget.AddPool(typeof(StockDb), () => 4 * Budget);
        var holders = Enumerable.Range(0, Budget).Select(_ => new ConnectionLease(budget, "report")).ToList();
        holders.ForEach(holder => holder.OpenNow("connection"));
        var run = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        _bodies["late"] = step => Task.FromResult(run.TrySetResult(step.Run));
        await stock.Cluster.Get<IReport>("late").StartAsync("late");
        await WaitUntilAsync(() => budget.Waiting == 1);

        await stock.Cluster.PauseAsync(PauseTarget.Workflow("report"));
        holders.ForEach(holder => holder.Dispose());
        await stock.Cluster.WaitUntilIdleAsync();

        Assert.Equal((false, 0), (run.Task.IsCompleted, budget.Count.Running));
        await stock.Cluster.ResumeAsync(PauseTarget.Workflow("report"));
        await AdvanceUntilAsync(run.Task);
        Assert.Equal(1, await run.Task);
    }

    private static Task WaitUntilAsync(Func<bool> condition) =>
        Eventually.Async(() => Task.FromResult(condition()), () => "the work has not reached the expected state", Patience);

    private Task AdvanceUntilAsync(Task stepHasRun) => Eventually.Async(
        () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            return Task.FromResult(stepHasRun.IsCompleted);
        },
        () => "the step has not run",
        Patience);

    private async Task<StockCluster> StartAsync()
    {
        var database = await postgres.CreateDatabaseAsync();
        var pooled = $"{database};Maximum Pool Size=16";
        return await StockCluster.StartAsync(
            database,
            services => services
                .AddSingleton(_bodies)
                .AddSingleton(_ => NpgsqlDataSource.Create($"{pooled};Application Name=source"))
                .AddScoped(_ => new SelfConfiguredDb($"{pooled};Application Name=configured"))
                .AddDbContext<StockDb>(options => options.UseNpgsql(pooled))
                .AddDbContext<PlainDb>(options => options.UseNpgsql($"{pooled};Application Name=plain")),
            mesh => mesh.AddWorkflow<IReport, Report>().AddWorkflow<IExport, Export>()
                .Set("mesh.service-defaults.background-timeout", "2h"),
            _clock);
    }

    public sealed class PlainDb(DbContextOptions<PlainDb> options) : DbContext(options);

    public sealed class SelfConfiguredDb(string connectionString) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseNpgsql(connectionString);
    }

    public sealed class Export(NpgsqlDataSource source) : IWorkflowDefinition<string>
    {
        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
            context.StepAsync(input, step => RunStepAsync(input, step), cancellationToken);

        private async Task RunStepAsync(string name, StepContext step)
        {
            var bodies = step.Services.GetRequiredService<ConcurrentDictionary<string, Func<StepContext, Task>>>();
            if (name == "query")
            {
                await using var command = source.CreateCommand("select 1");
                await command.ExecuteNonQueryAsync(step.CancellationToken);
            }
            else if (bodies.TryGetValue(name, out var body))
            {
                await body(step);
            }
        }
    }

    public sealed class Report : IWorkflowDefinition<string>
    {
        public static StepOptions Options { get; } = new() { Timeout = TimeSpan.FromMinutes(2) };

        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => context.StepAsync(
            input,
            step => step.Services.GetRequiredService<ConcurrentDictionary<string, Func<StepContext, Task>>>()[input](step),
            Options,
            cancellationToken);
    }
}
