using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.TestKit.Tests.Background.JobModel;

/// <summary>Two replicas with two workers each. The first always has the new version of the service.</summary>
/// <remarks>The model uses only the public API, so that it also runs on an earlier release.</remarks>
internal sealed class ModelCluster(string? postgres, Action<string> log) : IAsyncDisposable
{
    public const int Workers = 2;

    private bool _startsOldVersion;

    public FakeTimeProvider Clock { get; } = new();

    public ConcurrentQueue<Attempt> Started { get; } = new();

    public MeshTestCluster Mesh { get; private set; } = null!;

    public IEnumerable<Replica> Replicas => Mesh.Nodes.Select(GetReplica);

    public static Replica GetReplica(MeshTestNode node) => node.Services.GetRequiredService<Replica>();

    public async Task StartAsync()
    {
        var store = postgres is null ? "" : $"mesh.state {{ always-open = on, postgres = \"{postgres}\" }}";
        Mesh = await MeshTestCluster.StartAsync(2, Clock, Configure, new()
        {
            Hocon = $"mesh.drain.timeout = 50ms\n{store}",
            Services = services => services.AddSingleton(new Replica(_startsOldVersion, Started)),
            Timeout = TimeSpan.FromMinutes(1),
            Grace = TimeSpan.FromMilliseconds(5),
            Log = log,
        });
    }

    public Task RestartAsync(string name, bool isOld)
    {
        _startsOldVersion = isOld;
        return Mesh.StartNode(name);
    }

    /// <summary>Commits two sends in their order. In PostgreSQL, the second send has inserted its rows first.</summary>
    /// <param name="first">The first send.</param>
    /// <param name="between">Runs between the commits.</param>
    /// <param name="second">The second send.</param>
    public async Task SendInOverlappingTransactionsAsync(Action<IOutgoingMessages> first, Func<Task> between, Action<IOutgoingMessages> second)
    {
        if (postgres is null)
        {
            await Mesh.SendAsync(first);
            await between();
            await Mesh.SendAsync(second);
            return;
        }

        var outbox = Mesh.Nodes.First(node => !GetReplica(node).IsOld).Services.GetRequiredService<IMeshOutbox>();
        await using var source = NpgsqlDataSource.Create(postgres);
        await using var earlier = await source.OpenConnectionAsync();
        await using var later = await source.OpenConnectionAsync();
        await using var slow = await earlier.BeginTransactionAsync();
        await using var quick = await later.BeginTransactionAsync();
        var (slowReceipt, quickReceipt) = (await outbox.WriteAsync(slow, second), await outbox.WriteAsync(quick, first));
        await quick.CommitAsync();
        quickReceipt.Notify();
        await between();
        await slow.CommitAsync();
        slowReceipt.Notify();
    }

    public ValueTask DisposeAsync() => Mesh?.DisposeAsync() ?? default;

    private void Configure(MeshBuilder mesh)
    {
        mesh.AddService<IModelPlanner, ModelPlanner>();
        _ = _startsOldVersion ? mesh.AddService<IOldModelJobs, OldModelJobs>(Apply) : mesh.AddService<IModelJobs, ModelJobs>(Apply);

        static void Apply(ServiceSettings jobs) =>
            (jobs.BackgroundLimit, jobs.BackgroundTimeout, jobs.MessageAttempts, jobs.MaxRetryDelay) =
                (Workers, TimeSpan.FromDays(1), 50, TimeSpan.FromSeconds(1));
    }
}
