using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>Mesh's own connections keep no step in its place. These tests run alone, because some count all pools of the process.</summary>
[Collection(nameof(OwnConnectionTests))]
[CollectionDefinition(nameof(OwnConnectionTests), DisableParallelization = true)]
public sealed class OwnConnectionTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const int Steps = 12;

    [MeshService("export")]
    public interface IExport : IWorkflow<int>;

    [PostgresTheory]
    [InlineData(true, null, 1)]
    [InlineData(true, "shop", 1)]
    [InlineData(true, null, 2)]
    [InlineData(false, "shop", 1)]
    [InlineData(false, null, 2)]
    [InlineData(false, null, 1)]
    public async Task Steps_WaitWithoutAConnection_AllGiveTheirPlacesBack(bool isShared, string? name, int hosts)
    {
        var database = await postgres.CreateDatabaseAsync();
        var builder = new NpgsqlDataSourceBuilder(database) { Name = name };
        builder.ConnectionStringBuilder.Host = string.Join(',', Enumerable.Repeat(postgres.Server.SocketDirectory, hosts));
        await using var source = builder.Build();
        var api = new SlowApi();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            TimeProvider.System,
            mesh => (isShared ? mesh.UsePostgres(source) : mesh.UsePostgres(database)).AddWorkflow<IExport, Export>(),
            new()
            {
                Hocon = "mesh.state { store = postgres, background-connections = 2 }",
                Services = services => services.AddSingleton(source).AddSingleton(api),
            });
        var budget = cluster.Nodes[0].Services.GetRequiredService<ConnectionBudget>();

        await Task.WhenAll(Enumerable.Range(0, Steps).Select(number => cluster.Get<IExport>($"{number}").StartAsync(number).AsTask()));

        try
        {
            await Eventually.Async(
                () => api.Waiting == Steps && budget.Count.Running == 0,
                () => $"{api.Waiting} steps wait for the API, and the places are {budget.Count}",
                TimeSpan.FromMinutes(1));
        }
        finally
        {
            api.Answer.SetResult();
        }
    }

    [PostgresFact]
    public async Task HeldConnections_LostOrClosed_AreNoLongerCounted()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var source = NpgsqlDataSource.Create(database);
        var pool = HeldConnections.GetPoolName(database);
        await using (var connections = new PostgresConnections("", new() { DataSource = source }))
        {
            await connections.ReserveAsync(default);
            await connections.ReadLimitAsync();
            Assert.Equal(2, HeldConnections.Count(pool));

            await Assert.ThrowsAsync<DatabaseException>(
                () => connections.RunAsync("select pg_terminate_backend(pg_backend_pid())", _ => { }, rows => rows.ReadAsync()));
            Assert.Equal(1, HeldConnections.Count(pool));
        }

        Assert.Equal(0, HeldConnections.Count(pool));
    }

    public sealed class SlowApi
    {
        private int _waiting;

        public int Waiting => Volatile.Read(ref _waiting);

        public TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task CallAsync()
        {
            Interlocked.Increment(ref _waiting);
            return Answer.Task;
        }
    }

    public sealed class Export : IWorkflowDefinition<int>
    {
        public Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
            context.StepAsync("export", ExportAsync, cancellationToken);

        private static async Task ExportAsync(StepContext step)
        {
            await using (var command = step.Services.GetRequiredService<NpgsqlDataSource>().CreateCommand("select 1"))
            {
                await command.ExecuteScalarAsync(step.CancellationToken);
            }

            await step.Services.GetRequiredService<SlowApi>().CallAsync();
        }
    }
}
