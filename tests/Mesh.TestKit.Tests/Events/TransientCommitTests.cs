using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests.Events;

/// <summary>The transient events of calls whose shared commit fails, or has an unknown outcome.</summary>
public sealed class TransientCommitTests : IDisposable
{
    private static readonly DurableKey Key = new("press", "times");

    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly FakeTimeProvider _clock = new();
    private BreakableDatabase _database = null!;

    [MeshService("press")]
    public interface IPress
    {
        /// <summary>Waits for the test's clock to advance once, so that other calls can queue. Publishes after its commit.</summary>
        ValueTask Print();

        /// <summary>Publishes the number of copies through <see cref="IMesh"/>.</summary>
        ValueTask Announce();
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Events_SharedCommitFailsOnce_LeaveOnceAndAfterTheCommit()
    {
        await using var cluster = await StartAsync();
        await using var listener = await TransientListener.StartAsync(cluster.Nodes[0].Services.GetRequiredService<IMesh>());
        var press = cluster.Get<IPress>("times");
        var calls = QueueAnnouncementBehindPrint(cluster, press);
        await StealAsync(cluster);

        _clock.Advance(TimeSpan.FromSeconds(1));
        await calls;
        await press.Print();

        // The retries can arrive in any order. The first runs have seen a copy that was never stored.
        var received = string.Join(", ", await listener.TakeAsync(3));
        Assert.True(received is "printed 1, announced 1, printed 2" or "announced 0, printed 1, printed 2", received);
    }

    [Fact]
    public async Task Listener_OutcomeOfTheCommitIsUnknown_IsTold()
    {
        await using var cluster = await StartAsync();
        await using var listener = await TransientListener.StartAsync(cluster.Nodes[0].Services.GetRequiredService<IMesh>());
        var press = cluster.Get<IPress>("times");
        var calls = QueueAnnouncementBehindPrint(cluster, press);
        _database.AfterCommit = async () =>
        {
            _database.Mend();
            await StealAsync(cluster);
            throw new DatabaseException(DatabaseFault.InDoubt, "the connection was lost");
        };

        _clock.Advance(TimeSpan.FromSeconds(1));
        await calls;
        await press.Print();

        Assert.Equal([TransientListener.Gap, "announced 1", "printed 2"], await listener.TakeAsync(3));
    }

    /// <summary>Claims the key as another node would.</summary>
    private static async Task StealAsync(MeshTestCluster cluster) =>
        await cluster.Nodes[0].Services.GetRequiredService<StoreConnection>().Store.ClaimAsync(Key, CancellationToken.None);

    private static Task QueueAnnouncementBehindPrint(MeshTestCluster cluster, IPress press)
    {
        var queue = new KeyQueue(cluster, Key.Service, Key.Key);
        return Task.WhenAll(queue.Hold(() => press.Print().AsTask()), queue.Add(() => press.Announce().AsTask()));
    }

    private Task<MeshTestCluster> StartAsync() => MeshTestCluster.StartAsync(
        nodes: 1,
        _clock,
        mesh => mesh.AddService<IPress, PressService>().AddTransientTopic<ArticlePrinted>(),
        new()
        {
            Hocon = $$"""
                mesh.state { store = sqlite, directory = "{{_directory.Replace('\\', '/')}}" }
                mesh.requests.default-deadline = 30s
                """,
            Services = services => services.AddSingleton<DatabaseDecorator>(database => _database = new(database)),
        });

    internal sealed record Press
    {
        public int Copies { get; init; }
    }

    internal sealed class PressService(IState<Press> state, IEvents events, IMesh mesh, TimeProvider clock) : IPress
    {
        private static readonly DateTimeOffset ReadyAt = new FakeTimeProvider().GetUtcNow().AddSeconds(1);

        public async ValueTask Print()
        {
            await KeyQueue.DelayUntil(clock, ReadyAt);
            state.Value = state.Value with { Copies = state.Value.Copies + 1 };
            events.Publish(new ArticlePrinted($"printed {state.Value.Copies}"));
        }

        public ValueTask Announce() => mesh.PublishAsync("times", new ArticlePrinted($"announced {state.Value.Copies}"));
    }
}
