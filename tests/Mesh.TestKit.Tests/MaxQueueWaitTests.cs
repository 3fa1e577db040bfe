using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

public sealed class MaxQueueWaitTests
{
    private readonly Gate _gate = new();

    [MeshService("desk")]
    public interface IDesk
    {
        Task<int> Add();

        Task Hold();

        Task AddTo(string key);
    }

    [Fact]
    public async Task Call_BehindASlowCall_IsRejectedButTheCallOfAMessageWaits()
    {
        await using var cluster = await StartAsync(mesh => mesh.ConfigureService("desk", desk => desk.MessageAttempts = 1));
        var (desk, held) = await HoldAsync(cluster);
        var sender = Enumerable.Range(0, 100).Select(number => $"k{number}").First(key => cluster.OwnerOf<IDesk>(key) != cluster.OwnerOf<IDesk>("a"));
        await cluster.Nodes[0].Services.GetRequiredService<IMesh>().SendAsync(messages => messages.To<IDesk>(sender).Send(other => other.AddTo("a")));
        var waiting = desk.Add();
        await WaitUntilQueuedAsync(cluster, calls: 2);

        _gate.Clock.Advance(TimeSpan.FromSeconds(1));

        var rejection = await Assert.ThrowsAsync<MeshException>(() => waiting);
        Assert.Equal((Outcome.Rejected, Reason.Overloaded, TimeSpan.FromSeconds(1)), (rejection.Outcome, rejection.Reason, rejection.RetryAfter));
        Mentions.All(rejection.Message, "max-queue-wait");
        _gate.Opened.SetResult();
        await held;
        await cluster.Settle();
        Assert.Equal(3, await desk.Add());
    }

    [Fact]
    public async Task Call_ServiceHasNoLimit_Waits()
    {
        await using var cluster = await StartAsync(mesh => mesh.ConfigureService("desk", desk => desk.MaxQueueWait = Timeout.InfiniteTimeSpan));
        var (desk, held) = await HoldAsync(cluster);
        var waiting = desk.Add();
        await WaitUntilQueuedAsync(cluster, calls: 1);

        _gate.Clock.Advance(TimeSpan.FromSeconds(2));
        _gate.Opened.SetResult();

        await held;
        Assert.Equal(2, await waiting);
    }

    private static Task WaitUntilQueuedAsync(MeshTestCluster cluster, int calls)
    {
        var key = cluster.OwnerOf<IDesk>("a").Services.GetRequiredService<Hosting.MeshRuntime>().Services.Keyed
            .Single(host => host.Definition.Name == "desk").Activations["a"];
        return Eventually.Async(() => key.WaitingCount == calls, () => $"{key.WaitingCount} calls wait", TimeSpan.FromMinutes(1));
    }

    private async Task<(IDesk Desk, Task Held)> HoldAsync(MeshTestCluster cluster)
    {
        var desk = cluster.Get<IDesk>("a");
        await desk.Add(); // a wait behind the key's first call would not count
        var held = desk.Hold();
        await _gate.Entered.Task.WaitAsync(TimeSpan.FromMinutes(1));
        return (desk, held);
    }

    private Task<MeshTestCluster> StartAsync(Action<MeshBuilder> configure) => MeshTestCluster.StartAsync(
        2, _gate.Clock, mesh => configure(mesh.AddService<IDesk, Desk>()), new() { Services = services => services.AddSingleton(_gate) });

    public sealed record Count
    {
        public int Value { get; init; }
    }

    public sealed class Gate
    {
        public FakeTimeProvider Clock { get; } = new();

        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public sealed class Desk(IState<Count> state, IMesh mesh, Gate gate) : IDesk
    {
        public Task<int> Add()
        {
            state.Value = new() { Value = state.Value.Value + 1 };
            return Task.FromResult(state.Value.Value);
        }

        public Task Hold()
        {
            gate.Entered.SetResult();
            return gate.Opened.Task;
        }

        public Task AddTo(string key) => mesh.Get<IDesk>(key).Add();
    }
}
