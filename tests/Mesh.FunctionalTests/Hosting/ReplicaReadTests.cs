using Akka.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>Reads of real replicas, one of which has a database connection that the test can hold.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA1001", Justification = "The node disposes of its database.")]
public sealed class ReplicaReadTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private const string Service = "meters";

    private BreakableDatabase _database = null!;

    [MeshService(Service)]
    public interface IMeter
    {
        Task Count();

        [ReadOnly]
        Task<int> Read();
    }

    [PostgresFact]
    public async Task Start_NoPeriodicCheckHasRun_CountsTheOpeningAsACheck()
    {
        var connectionString = await CreateSchemaAsync("first_read");
        await using var node = await StartNodeAsync(connectionString);
        var (connection, context) = (node.Services.GetRequiredService<StoreConnection>(), node.Services.GetRequiredService<MeshRuntime>().Node);

        var withoutChecks = new StoreHealth(connection, context);

        Assert.True(withoutChecks.HasSucceededSince(context.Clock.Monotonic() - Patience));
        Assert.False(withoutChecks.HasSucceededSince(context.Clock.Monotonic()));
    }

    [PostgresFact]
    public async Task Read_RowDoesNotArrive_IsAnsweredByTheOwner()
    {
        var (owner, other, meter) = await StartAsync("silent_row");
        await using (owner)
        await using (other)
        {
            var released = new TaskCompletionSource();
            _database.AfterRead = () => released.Task;

            await Eventually.Async(
                async () => await meter.Read() == 1 && CountRowReads(other, RowReadOutcome.Unavailable) > 0, () => "No row was awaited.", Patience);

            released.SetResult();
        }
    }

    [PostgresFact]
    public async Task Read_ReplicaDrains_IsAnsweredByTheOwner()
    {
        var (owner, other, meter) = await StartAsync("draining");
        await using (owner)
        await using (other)
        {
            await other.Services.GetRequiredService<MeshRuntime>().Services.FindKeyed(Service)!.DrainAsync(default);
            var before = CountRowReads(other, RowReadOutcome.Read);

            Assert.Equal((1, before), (await meter.Read(), CountRowReads(other, RowReadOutcome.Read)));
        }
    }

    private static long CountRowReads(TestNode node, RowReadOutcome outcome) =>
        node.Services.GetRequiredService<StoreHealth>().RowReads.All.Where(entry => entry.Outcome == outcome).Sum(entry => entry.Count);

    /// <summary>Returns a key with the count 1, which the other replica has read from its row.</summary>
    private async Task<(TestNode Owner, TestNode Other, IMeter Meter)> StartAsync(string schema)
    {
        var connectionString = await CreateSchemaAsync(schema);
        var owner = await StartNodeAsync(connectionString);

        // Nodes of one process share a store unless their connection strings differ.
        var other = await StartNodeAsync($"{connectionString};Application Name=other", database => _database = new(database) { ForwardsNodeTable = true });
        await Eventually.Async(
            () => new[] { owner, other }.All(node => node.State.Peers is [{ Connected: true }] && node.State.Explain(Service, "any")?.PreferenceList.Length == 2),
            () => "The replicas have not formed a cluster.",
            Patience);
        var key = Enumerable.Range(0, 1_000).Select(number => $"key-{number}").First(key => other.State.Explain(Service, key)!.Owner == owner.Name);
        var meter = other.Services.GetRequiredService<IMesh>().Get<IMeter>(key);
        await meter.Count();
        await Eventually.Async(async () => await meter.Read() == 1 && CountRowReads(other, RowReadOutcome.Read) > 0, () => "No row was read.", Patience);
        return (owner, other, meter);
    }

    private async Task<string> CreateSchemaAsync(string schema)
    {
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo("public"));
        await using var command = source.CreateCommand($"create schema {schema}");
        await command.ExecuteNonQueryAsync();
        return postgres.ConnectionTo(schema);
    }

    private static async Task<TestNode> StartNodeAsync(string connectionString, DatabaseDecorator? decorator = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        var config = ConfigurationFactory.ParseString($$"""
            mesh.cluster.postgres = "{{connectionString.EscapeForHocon()}}"
            mesh.node { hostname = "127.0.0.1", port = {{Ports.Free()}}, data-port = {{Ports.Free()}} }
            petabridge.cmd.port = 0
            mesh.drain { announce = 0ms, timeout = 1s }
            """);
        builder.Services.AddSingleton(decorator ?? (database => database)).AddMesh(config, mesh => mesh.AddService<IMeter, Meter>(), Safeguards.All);
        var node = await TestNode.StartAsync(builder.Build());
        await node.State.WaitUntilReadyAsync();
        return node;
    }

    private sealed record Reading
    {
        public int Count { get; init; }
    }

    private sealed class Meter(IState<Reading> state) : IMeter
    {
        public Task Count()
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            return Task.CompletedTask;
        }

        public Task<int> Read() => Task.FromResult(state.Value.Count);
    }
}
