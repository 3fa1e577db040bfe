using Mesh.Background;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Typed services whose state is in an SQLite file that the nodes of a process share.</summary>
public sealed class DurableServiceTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;

    private string Hocon => $"mesh.state.directory = \"{_directory.EscapeForHocon()}\"\nmesh.services.notes.passivate-after = 50ms";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task StateOutlivesAllNodes()
    {
        await using (var cluster = await StartAsync(2))
        {
            foreach (var key in Keys)
            {
                await Notes(cluster[0], key).Add("first");
            }
        }

        await using var next = await StartAsync(1);
        foreach (var key in Keys)
        {
            Assert.Equal(["first"], await Notes(next[0], key).Show());
        }
    }

    [Fact]
    public async Task StateMovesWithItsKeysAndOutlivesPassivation()
    {
        await using var cluster = await StartAsync(2);
        foreach (var key in Keys)
        {
            await Notes(cluster[0], key).Add("first");
        }

        await Eventually.Async(
            () => cluster.Nodes.All(node => node.Runtime.Services.All.All(host => host.Keys == 0)), () => "keys stay in memory", TimeSpan.FromSeconds(30));
        await cluster.StopAsync(cluster[1]);

        foreach (var key in Keys)
        {
            await Notes(cluster[0], key).Add("second");
            Assert.Equal(["first", "second"], await Notes(cluster[0], key).Show());
        }
    }

    [Fact]
    public async Task AServiceCanKeepItsStateInMemory()
    {
        await using (var cluster = await StartAsync(1, "mesh.services.notes.state = memory"))
        {
            await Notes(cluster[0], "a").Add("first");
        }

        await using var next = await StartAsync(1);
        Assert.Empty(await Notes(next[0], "a").Show());
    }

    [Fact]
    public async Task ARefreshOfAKeyThatIsNotInMemoryLoadsNothing()
    {
        await using var cluster = await StartAsync(1);

        var result = await cluster[0].Client.SendAsync("notes", "a", KeyCalls.Refresh);

        Assert.True(result.IsReplied, result.Detail);
        Assert.All(cluster[0].Runtime.Services.All, host => Assert.Equal(0, host.Keys));
    }

    private static IEnumerable<string> Keys => Enumerable.Range(0, 16).Select(number => $"key-{number}");

    private Task<TestCluster> StartAsync(int nodes, string hocon = "") =>
        TestCluster.StartAsync(nodes, mesh => mesh.AddService<INotes, NotesService>(), $"{Hocon}\n{hocon}");

    private static INotes Notes(TestNode node, string key) => node.Services.GetRequiredService<IMesh>().Get<INotes>(key);

    [MeshService("notes")]
    public interface INotes
    {
        ValueTask Add(string line);

        [ReadOnly]
        ValueTask<string[]> Show();
    }

    public sealed class Page
    {
        public List<string> Lines { get; set; } = [];
    }

    internal sealed class NotesService(IState<Page> state) : INotes
    {
        public ValueTask Add(string line)
        {
            state.Value.Lines.Add(line);
            return default;
        }

        public ValueTask<string[]> Show() => new([.. state.Value.Lines]);
    }
}
