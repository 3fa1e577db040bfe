using System.Threading.Channels;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

public sealed class MaxQueueWaitTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Gate _gate = new();

    [MeshService("desk")]
    public interface IDesk
    {
        Task<int> Add();

        Task Hold();

        Task AddTo(string key);
    }

    [Fact]
    public async Task Call_BehindACallOfEightSeconds_IsAnswered()
    {
        await using var cluster = await StartAsync(nodes: 2);
        var desk = cluster.Get<IDesk>("a");
        await desk.Add();
        var held = desk.Hold();
        await WaitUntilHeldAsync(calls: 1);
        var waiting = desk.Add();
        await WaitUntilQueuedAsync(cluster, calls: 1);

        _gate.Clock.Advance(TimeSpan.FromSeconds(8));
        _gate.Release(1);

        await held;
        Assert.Equal(2, await waiting);
    }

    [Fact]
    public async Task Calls_QueueKeepsGrowing_AreRejectedButTheCallOfAMessageWaits()
    {
        await using var cluster = await StartAsync(nodes: 2);
        var desk = cluster.Get<IDesk>("a");
        List<Task> calls = [];
        var started = 0;
        for (; started < 4; started++)
        {
            calls.AddRange([desk.Hold(), desk.Hold(), desk.Hold()]);
            await WaitUntilHeldAsync(calls: started + 1);
            await WaitUntilQueuedAsync(cluster, calls.Count - started - 1);
            if (started == 3)
            {
                var sender = FindKeys(key => cluster.OwnerOf<IDesk>(key) != cluster.OwnerOf<IDesk>("a")).First();
                await GetMesh(cluster).SendAsync(messages => messages.To<IDesk>(sender).Send(other => other.AddTo("a")));
                await WaitUntilQueuedAsync(cluster, calls.Count - started);
            }

            _gate.Clock.Advance(TimeSpan.FromSeconds(1));
            _gate.Release(1);
            await Eventually.Async(() => calls.Count(call => call.IsCompletedSuccessfully) > started, () => "the call has not ended", Patience);
        }

        await Eventually.Async(() => calls.Exists(call => call.IsFaulted), () => "no call was rejected", Patience);
        var rejection = await Assert.ThrowsAsync<MeshException>(() => calls.First(call => call.IsFaulted));
        Assert.Equal((Outcome.Rejected, Reason.Overloaded, TimeSpan.FromSeconds(1)), (rejection.Outcome, rejection.Reason, rejection.RetryAfter));
        Mentions.All(rejection.Message, "keeps growing", "max-queue-wait");
        _gate.Release(calls.Count);
        await cluster.Settle();
        Assert.Equal(2, await desk.Add());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task FanOut_ToFiveThousandNewKeysOfOneNode_IsAnswered(int nodes)
    {
        await using var cluster = await StartAsync(nodes);
        string[] keys = [.. FindKeys(key => cluster.OwnerOf<IDesk>(key) == cluster.Nodes[^1]).Take(5_000)];

        Task[] calls = [.. keys.Select(key => GetMesh(cluster).Get<IDesk>(key).Hold())];
        await WaitUntilHeldAsync(calls.Length);
        _gate.Release(calls.Length);

        await Task.WhenAll(calls);
    }

    private static IEnumerable<string> FindKeys(Func<string, bool> condition) =>
        Enumerable.Range(0, 100_000).Select(number => $"k{number}").Where(condition);

    private static IMesh GetMesh(MeshTestCluster cluster) => cluster.Nodes[0].Services.GetRequiredService<IMesh>();

    private static Task WaitUntilQueuedAsync(MeshTestCluster cluster, int calls)
    {
        var key = cluster.OwnerOf<IDesk>("a").Services.GetRequiredService<Hosting.MeshRuntime>().Services.Keyed
            .Single(host => host.Definition.Name == "desk").Activations["a"];
        return Eventually.Async(() => key.WaitingCount == calls, () => $"{key.WaitingCount} calls wait", Patience);
    }

    private Task WaitUntilHeldAsync(int calls) => Eventually.Async(() => _gate.Entered == calls, () => $"{_gate.Entered} calls have begun", Patience);

    private Task<MeshTestCluster> StartAsync(int nodes) => MeshTestCluster.StartAsync(
        nodes,
        _gate.Clock,
        mesh => mesh.AddService<IDesk, Desk>(desk => (desk.MessageAttempts, desk.SharedCommits) = (1, Configuration.SharedCommits.Off)),
        new() { Services = services => services.AddSingleton(_gate) });

    public sealed record Count
    {
        public int Value { get; init; }
    }

    public sealed class Gate
    {
        private readonly Channel<bool> _passes = Channel.CreateUnbounded<bool>();
        private int _entered;

        public FakeTimeProvider Clock { get; } = new();

        public int Entered => Volatile.Read(ref _entered);

        public Task EnterAsync()
        {
            Interlocked.Increment(ref _entered);
            return _passes.Reader.ReadAsync().AsTask();
        }

        public void Release(int calls)
        {
            for (var call = 0; call < calls; call++)
            {
                _passes.Writer.TryWrite(true);
            }
        }
    }

    public sealed class Desk(IState<Count> state, IMesh mesh, Gate gate) : IDesk
    {
        public Task<int> Add()
        {
            state.Value = new() { Value = state.Value.Value + 1 };
            return Task.FromResult(state.Value.Value);
        }

        public Task Hold() => gate.EnterAsync();

        public Task AddTo(string key) => mesh.Get<IDesk>(key).Add();
    }
}
