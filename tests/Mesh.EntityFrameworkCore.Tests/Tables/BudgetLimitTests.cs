using Dapper;
using Mesh.Keys;
using Mesh.Storage.Postgres;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>The default budget follows the server's limit, also in an application that has only steps.</summary>
public sealed class BudgetLimitTests
{
    [MeshService("report")]
    public interface IReport : IWorkflow<int>;

    [PostgresTheory]
    [InlineData(30, 10)]
    [InlineData(135, 45)]
    public async Task Budget_OnlyStepsUseTheDatabase_IsAThirdOfMaxConnections(int maxConnections, int expected)
    {
        var server = new PostgresServer([$"max_connections={maxConnections}"]);
        try
        {
            await server.InitializeAsync();

            Assert.Equal(expected, await GetLimitAfterAStepAsync(server.ConnectionTo("public")));
        }
        finally
        {
            await server.DisposeAsync();
        }
    }

    [PgBouncerFact]
    public async Task Budget_OnlyStepsBehindAPooler_IsAThirdOfTheAssumedLimit()
    {
        var pooler = new PgBouncer();
        try
        {
            await pooler.InitializeAsync();

            Assert.Equal(10, await GetLimitAfterAStepAsync($"{pooler.ConnectionTo("postgres")};No Reset On Close=true"));
        }
        finally
        {
            await pooler.DisposeAsync();
        }
    }

    [PostgresFact]
    public async Task ServerConnections_ServerRestartsWithAnotherLimit_FollowsAtTheNextMaintenance()
    {
        var server = new PostgresProcess();
        try
        {
            await server.CreateAsync("--no-sync");
            await server.StartAsync();
            var connectionString = $"Host={server.SocketDirectory};Database=postgres;Username=mesh";
            await using var database = new PostgresDatabase(connectionString);
            await database.OpenAsync(default);
            await using (var connection = new NpgsqlConnection($"{connectionString};Pooling=false"))
            {
                await connection.ExecuteAsync("alter system set max_connections = 42");
            }

            await server.StopAsync();
            await server.StartAsync();
            await database.RemoveOldRepliesAsync(passed: null);

            Assert.Equal(42, database.ApplicationTables.ServerConnections);
        }
        finally
        {
            await server.DeleteAsync();
        }
    }

    private static async Task<int> GetLimitAfterAStepAsync(string database)
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            TimeProvider.System,
            mesh => mesh.UseDbContext<StockDb>().AddWorkflow<IReport, Report>(),
            new()
            {
                Hocon = $"mesh.state.postgres = \"{database}\"",
                Services = services => services.AddDbContext<StockDb>(options => options.UseNpgsql($"{database};Maximum Pool Size=200")),
            });
        await cluster.Get<IReport>("first").StartAsync(0);
        await cluster.WaitUntilIdleAsync();
        return cluster.Nodes[0].Services.GetRequiredService<ConnectionBudget>().Count.Limit;
    }

    public sealed class Report : IWorkflowDefinition<int>
    {
        public Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) => context.StepAsync(
            "query",
            step => step.Services.GetRequiredService<StockDb>().Database.ExecuteSqlRawAsync("select 1", step.CancellationToken),
            cancellationToken);
    }
}
