using Mesh.Services;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Live;

/// <summary>Calls that keys make while their node drains.</summary>
public sealed class StopCallTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Calls _calls = new();
    private readonly Script _script = new();

    [MeshService("player")]
    public interface IPlayer
    {
        ValueTask<int> Join();
    }

    [MeshService("room")]
    public interface IRoom
    {
        ValueTask<int> Add(int players);

        ValueTask StartTimer();

        ValueTask Run();
    }

    [MeshService("notice")]
    public interface INotice
    {
        ValueTask<int> Post();
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public async Task Hook_CallsAnotherKey_SeesItsState(int nodes, bool isStored)
    {
        await using var cluster = await StartAsync(nodes, isStored);
        string[] keys = [.. Enumerable.Range(0, 30).Select(number => $"player-{number}")];
        foreach (var key in keys)
        {
            await cluster.Get<IPlayer>(key).Join();
            await cluster.Get<IRoom>($"room-of-{key}").Add(5);
        }

        var node = cluster.Nodes[0];
        var hooks = keys.Count(key => cluster.OwnerOf<IPlayer>(key) == node);
        _script.Call = (mesh, key) => mesh.Get<IRoom>($"room-of-{key}").Add(-1);
        await DrainAsync(node);

        Assert.NotEqual(0, hooks);
        Assert.Equal(Enumerable.Repeat("4", hooks), _calls.Received);
    }

    [Fact]
    public async Task Hooks_TwoNodesStopTogether_CanCallTheKeysOfEachOther()
    {
        await using var cluster = await StartAsync(nodes: 2, isStored: true);
        var keys = cluster.Nodes.Select(node => Enumerable.Range(0, 1_000).Select(number => $"{number}")
            .First(key => cluster.OwnerOf<IPlayer>(key) == node && cluster.OwnerOf<IRoom>($"room-{key}") != node));
        await Task.WhenAll(keys.Select(key => cluster.Get<IPlayer>(key).Join().AsTask()));
        var (begun, answered) = (0, 0);
        _script.Call = async (mesh, key) =>
        {
            Interlocked.Increment(ref begun);
            await Eventually.Async(() => begun == 2, () => "the other hook has not begun", Patience);
            var players = await mesh.Get<IRoom>($"room-{key}").Add(1);
            Interlocked.Increment(ref answered);
            await Eventually.Async(() => answered == 2, () => "the other hook has no answer", Patience);
            return players;
        };

        await Task.WhenAll(cluster.Nodes.Select(DrainAsync));

        Assert.Equal(["1", "1"], _calls.Received);
    }

    [Theory]
    [InlineData(MeshCallKind.Request, true, "6")]
    [InlineData(MeshCallKind.Message, true, "6")]
    [InlineData(MeshCallKind.Timer, true, "6")]
    [InlineData(MeshCallKind.Request, false, "IMessages")]
    public async Task RunningMethod_CallsAKeyThatHasStopped_NeverSeesAnEmptyState(MeshCallKind kind, bool isStored, string expected)
    {
        await using var cluster = await StartAsync(nodes: 1, isStored);
        await cluster.Get<IRoom>("other").Add(5);
        var rooms = cluster.Nodes[0].Runtime.Services.All.Single(host => host.Definition.Name == "room");
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _script.Call = async (mesh, _) =>
        {
            begun.SetResult();
            await Eventually.Async(() => rooms.Keys == 0, () => "the keys have not stopped", Patience);
            return await mesh.Get<IRoom>("other").Add(1);
        };
        var started = kind switch
        {
            MeshCallKind.Request => cluster.Get<IRoom>("busy").Run().AsTask(),
            MeshCallKind.Timer => cluster.Get<IRoom>("busy").StartTimer().AsTask(),
            _ => cluster.SendAsync(messages => messages.To<IRoom>("busy").Send(room => room.Run())).AsTask(),
        };
        await begun.Task.WaitAsync(Patience);

        await Task.WhenAll(started, DrainAsync(cluster.Nodes[0]));

        Assert.Contains(expected, Assert.Single(_calls.Received), StringComparison.Ordinal);
        Assert.Equal(0, rooms.Keys);
    }

    [Fact]
    public async Task Hook_AlwaysActivatesAnotherKey_IsRefusedInTheLastRound()
    {
        await RunHookOnLastNodeAsync((mesh, key) => mesh.Get<IPlayer>($"{key}+").Join());

        Assert.Equal(KeyDrain.MaxRounds + 1, _calls.Received.Count);
        Mentions.All(_calls.Received.Last(), "Unreachable", "IMessages");
    }

    [Fact]
    public async Task Hook_CallsAStatelessServiceOnTheLastNode_FailsWithTheRemedy()
    {
        await RunHookOnLastNodeAsync((mesh, key) => mesh.Get<INotice>(key).Post());

        Mentions.All(Assert.Single(_calls.Received), "Unreachable", "IMessages");
    }

    [Fact]
    public async Task Hook_SendsThroughIMesh_IsNotRefused()
    {
        await RunHookOnLastNodeAsync(async (mesh, key) =>
        {
            await mesh.SendAsync(messages => messages.To<IRoom>(key).Send(room => room.Run()));
            return 1;
        });

        Assert.Equal(["1"], _calls.Received);
    }

    private static Task DrainAsync(MeshTestNode node) => node.DrainAsync().WaitAsync(Patience);

    private async Task RunHookOnLastNodeAsync(Func<IMesh, string, ValueTask<int>> call)
    {
        await using var cluster = await StartAsync(nodes: 1, isStored: true);
        await cluster.Get<IPlayer>("anna").Join();
        _script.Call = call;
        await DrainAsync(cluster.Nodes[0]);
    }

    private Task<MeshTestCluster> StartAsync(int nodes, bool isStored) => MeshTestCluster.StartAsync(
        nodes,
        TimeProvider.System,
        mesh => mesh.AddService<IPlayer, Player>().AddService<IRoom, Room>().AddService<INotice, Notice>(),
        new()
        {
            Hocon = $"""
                mesh.requests.default-deadline = 30s
                mesh.service-defaults.deactivate-timeout = 30s
                {(isStored ? "" : "mesh.state.store = memory")}
                """,
            Services = services => services.AddSingleton(_script).AddSingleton(_calls),
            Timeout = Patience,
            Log = output.WriteLine,
        });

    public sealed record Seats
    {
        public int Count { get; init; }
    }

    internal sealed class Script
    {
        public Func<IMesh, string, ValueTask<int>> Call { get; set; } = (_, _) => default;

        public async ValueTask RunAsync(IMesh mesh, MeshKey key, Calls calls)
        {
            try
            {
                await calls.Record($"{await Call(mesh, key.Value)}");
            }
            catch (MeshException error)
            {
                await calls.Record($"{error.Outcome} {error.Message}");
            }
        }
    }

    internal sealed class Player(IMesh mesh, MeshKey key, Script script, Calls calls) : IPlayer, IKeyLifecycle
    {
        public ValueTask<int> Join() => new(1);

        public ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
            script.RunAsync(mesh, key, calls);
    }

    internal sealed class Room(IState<Seats> state, ITimers<IRoom> timers, IMesh mesh, MeshKey key, Script script, Calls calls) : IRoom
    {
        public ValueTask<int> Add(int players) => new((state.Value = new() { Count = state.Value.Count + players }).Count);

        public ValueTask StartTimer()
        {
            timers.Once("run", TimeSpan.FromMilliseconds(10), room => room.Run());
            return default;
        }

        public ValueTask Run() => script.RunAsync(mesh, key, calls);
    }

    internal sealed class Notice : INotice
    {
        public ValueTask<int> Post() => new(1);
    }
}
