using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Live;

/// <summary>Starts a cluster with the engine service, and stops it after the test.</summary>
public abstract class EngineTest(ITestOutputHelper output) : IAsyncLifetime
{
    private MeshTestCluster? _cluster;

    protected FakeTimeProvider Clock { get; } = new(DateTimeOffset.UnixEpoch.AddYears(56));

    protected MeshTestCluster Cluster => _cluster!;

    protected IEngine Engine => Cluster.Get<IEngine>("a");

    private protected Observer Observer { get; } = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    protected async Task StartAsync(int nodes = 1, Action<MeshBuilder>? configure = null, string hocon = "") => _cluster = await MeshTestCluster.StartAsync(
        nodes,
        Clock,
        configure ?? (mesh => mesh.AddService<IEngine, EngineService>()),
        new() { Log = output.WriteLine, Hocon = hocon, Services = services => services.AddSingleton(Observer) });

    /// <summary>Advances the clock period by period, and returns how many ticks have started.</summary>
    protected async Task<int> CountTicksAsync(int periods)
    {
        await Cluster.Settle();
        var before = Observer.Count("tick");
        for (var i = 0; i < periods; i++)
        {
            Clock.Advance(EngineService.Period);
            await Cluster.Settle();
        }

        return Observer.Count("tick") - before;
    }

    protected Task AdvanceUntilAsync(string prefix, int count, TimeSpan step) => Eventually.Async(
        async () =>
        {
            await Cluster.Settle();
            if (Observer.Count(prefix) >= count)
            {
                return true;
            }

            Clock.Advance(step);
            return false;
        },
        () => string.Join(", ", Observer.Events.TakeLast(10)),
        TimeSpan.FromSeconds(30));
}
