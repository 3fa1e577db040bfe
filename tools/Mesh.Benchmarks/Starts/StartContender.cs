using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders.Orleans;
using Mesh.Benchmarks.Contenders.Typed;
using Mesh.Benchmarks.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;

namespace Mesh.Benchmarks.Starts;

/// <summary>A cluster or a node whose start is measured.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Description">The description in the report.</param>
/// <param name="RunAsync">Starts the contender, changes one key, calls the action after the reply, and stops the contender.</param>
internal sealed record StartContender(string Name, string Description, Func<Action, Task> RunAsync)
{
    private const string Key = "key";

    internal static ImmutableArray<StartContender> All { get; } =
    [
        new("mesh-test-1", "MeshTestCluster with one node and its client", replied => RunMeshTestAsync(1, replied)),
        new("orleans-test-1", "TestCluster with one silo and its client", replied => RunOrleansTestAsync(1, replied)),
        new("mesh-test-3", "MeshTestCluster with three nodes and its client", replied => RunMeshTestAsync(3, replied)),
        new("orleans-test-3", "TestCluster with three silos and its client", replied => RunOrleansTestAsync(3, replied)),
        new("mesh-sqlite", "a host with one node and SQLite", RunNodeAsync),
        new("mesh-replica", "a host with one replica and PostgreSQL; the cold start creates the tables", RunNodeAsync) { IsReplica = true },
        new("orleans-silo", "a host with one silo, localhost clustering and no storage", RunSiloAsync),
    ];

    /// <summary>Whether the contender's process gets a PostgreSQL database.</summary>
    internal bool IsReplica { get; private init; }

    internal bool IsMesh => Name.StartsWith("mesh", StringComparison.Ordinal);

    internal static StartContender? Find(string name) => All.FirstOrDefault(contender => contender.Name == name);

    private static async Task RunMeshTestAsync(int nodes, Action replied)
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes, TimeProvider.System, mesh => mesh.AddService<IOrders, OrdersService>());
        await cluster.Get<IOrders>(Key).AddAsync(Order.Sample);
        replied();
    }

    private static async Task RunOrleansTestAsync(short silos, Action replied)
    {
        var builder = new TestClusterBuilder(silos);
        builder.Options.ConfigureFileLogging = false;
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await cluster.GrainFactory.GetGrain<IKeepingGrain>(Key).AddAsync(StoredOrder.Sample);
        replied();
        await cluster.StopAllSilosAsync();
    }

    private static async Task RunNodeAsync(Action replied)
    {
        var port = FreePorts.Next(3);
        var builder = CreateBuilder().AddMesh(mesh => mesh
            .AddService<IOrders, OrdersService>()
            .Set("mesh.node.hostname", "127.0.0.1")
            .Set("mesh.node.port", $"{port}")
            .Set("mesh.node.data-port", $"{port + 1}")
            .Set("petabridge.cmd.port", $"{port + 2}")
            .Set("mesh.drain.announce", "0ms"));
        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync();
        await host.Services.GetRequiredService<IMesh>().Get<IOrders>(Key).AddAsync(Order.Sample);
        replied();
        await host.StopAsync();
    }

    private static async Task RunSiloAsync(Action replied)
    {
        var port = FreePorts.Next(2);
        var builder = CreateBuilder();
        builder.UseOrleans(silo => silo.UseLocalhostClustering(port, port + 1));
        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IGrainFactory>().GetGrain<IKeepingGrain>(Key).AddAsync(StoredOrder.Sample);
        replied();
        await host.StopAsync();
    }

    private static HostApplicationBuilder CreateBuilder()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.None);
        return builder;
    }
}
