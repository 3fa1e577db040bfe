using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

/// <summary>Starts a cluster with the journal service, and stops it after the test.</summary>
public abstract class JournalTest(ITestOutputHelper output) : IAsyncLifetime
{
    private MeshTestCluster? _cluster;

    protected static Caller Acme { get; } = new("acme");

    protected FakeTimeProvider Clock { get; } = new(DateTimeOffset.UnixEpoch.AddYears(56));

    protected MeshTestCluster Cluster => _cluster!;

    private protected Background Background { get; } = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    protected async Task StartAsync(int nodes, Action<MeshBuilder>? configure = null, Action<IServiceCollection>? services = null, string hocon = "")
    {
        _cluster = await MeshTestCluster.StartAsync(
            nodes,
            Clock,
            mesh =>
            {
                mesh.AddContext<Caller>().AddContext<Correlation>(options => options.IdentifiesCaller = false);
                (configure ?? AddJournal)(mesh);
            },
            new() { Log = output.WriteLine, Hocon = hocon, Services = AddServices });

        void AddServices(IServiceCollection all)
        {
            all.AddSingleton(Background);
            services?.Invoke(all);
        }
    }

    protected static void AddJournal(MeshBuilder mesh) => mesh.AddService<IJournal, JournalService>();

    /// <summary>Advances the clock until a journal has a number of lines, and returns them.</summary>
    protected async Task<string[]> WaitForLinesAsync(string key, int count)
    {
        string[] lines = [];
        await Eventually.Async(
            async () =>
            {
                Clock.Advance(TimeSpan.FromSeconds(1));
                await Cluster.Settle();
                lines = [.. await Cluster.Get<IJournal>(key).Lines()];
                return lines.Length >= count;
            },
            () => string.Join(", ", lines),
            TimeSpan.FromMinutes(1));
        return lines;
    }
}
