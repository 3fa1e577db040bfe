using System.Collections.Immutable;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

/// <summary>Starts clusters with the services of a newspaper.</summary>
public abstract class NewspaperTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    protected FakeTimeProvider Clock { get; } = new();

    protected Jams Jams { get; } = new();

    protected System.Collections.Concurrent.ConcurrentQueue<string> Log { get; } = new();

    protected static void AddAll(MeshBuilder mesh) =>
        mesh.AddService<IPaper, PaperService>().AddService<IArchive, ArchiveService>().AddService<IReader, ReaderService>();

    /// <summary>Waits until a key has as many items as expected, and checks that they are these.</summary>
    protected static async Task ExpectAsync(Func<ValueTask<ImmutableList<string>>> show, params string[] expected)
    {
        await UntilAsync(async () => (await show()).Count >= expected.Length);
        Assert.Equal(expected, await show());
    }

    protected static async Task UntilAsync(Func<Task<bool>> condition)
    {
        for (var waited = Stopwatch.StartNew(); !await condition(); await Task.Delay(10))
        {
            Assert.True(waited.Elapsed < Patience, $"not within {Patience}");
        }
    }

    protected Task<MeshTestCluster> StartAsync(bool isStored, int nodes = 3, Action<MeshBuilder>? configure = null, string hocon = "") =>
        MeshTestCluster.StartAsync(nodes, Clock, configure ?? AddAll, new()
        {
            Hocon = $"mesh.requests.default-deadline = 30s\n{(isStored ? "" : "mesh.state.store = memory")}\n{hocon}",
            Services = services => services.AddSingleton(Jams),
            Timeout = Patience,
            Log = line =>
            {
                Log.Enqueue(line);
                output.WriteLine(line);
            },
        });
}
