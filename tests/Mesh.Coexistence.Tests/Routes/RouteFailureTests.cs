using Akka.Actor;
using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Routes;

/// <summary>A route does not repeat a failure that the message has caused.</summary>
public sealed class RouteFailureTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly Outbox _outbox = new();

    [MeshService("mailer")]
    public interface IMailer
    {
        Task Send(bool honorsToken, CancellationToken cancellationToken = default);

        Task Block();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Ask_MethodMissesItsDeadline_RunsOnce(bool honorsToken)
    {
        await using var cluster = await StartAsync(nodes: 1);
        var answer = cluster.GetRoute<Mailer>().Ask(new Mail("a", honorsToken), Patience);
        await PassUntilAsync(cluster, () => _outbox.Runs == 1);

        _clock.Advance(TimeSpan.FromSeconds(21));
        await cluster.Pass(TimeSpan.FromMilliseconds(250));
        _clock.Advance(TimeSpan.FromSeconds(10));
        await PassUntilAsync(cluster, () => answer.IsCompleted);
        _outbox.Done.SetResult();

        var failure = await Assert.ThrowsAsync<MeshException>(() => answer);
        Assert.Equal((Outcome.Unknown, Reason.DeadlineExceeded, 1), (failure.Outcome, failure.Reason, _outbox.Runs));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Ask_WaitsAtItsOwnerForMostOfItsDeadline_StillSucceeds(bool isStored, bool honorsToken)
    {
        await using var cluster = await StartAsync(nodes: 1, isStored);
        var host = cluster.Nodes[0].Services.GetRequiredService<MeshRuntime>().Services.All.Single(one => one.Definition.Name == "mailer");
        var blocker = cluster.Get<IMailer>("a").Block();
        await PassUntilAsync(cluster, () => _outbox.Blocked.Task.IsCompleted);
        var answer = cluster.GetRoute<Mailer>().Ask(new Mail("a", honorsToken), Patience);
        await PassUntilAsync(cluster, () => host.Pending == 2);

        _clock.Advance(TimeSpan.FromSeconds(12));
        _outbox.Unblocked.SetResult();
        await blocker;
        await PassUntilAsync(cluster, () => _outbox.Runs == 1);
        _clock.Advance(TimeSpan.FromSeconds(12));
        await cluster.Pass(TimeSpan.FromSeconds(1));
        _outbox.Done.SetResult();
        await PassUntilAsync(cluster, () =>
        {
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            return answer.IsCompleted;
        });

        Assert.IsType<Status.Success>(await answer);
        Assert.True(!honorsToken || _outbox.Runs == 2, "the deadline did not cancel the first run");
    }

    [Fact]
    public async Task Ask_TwoNodesAreLostWhileTheyRunIt_DoesNotReachAThird()
    {
        await using var cluster = await StartAsync(nodes: 3);
        var answer = cluster.GetRoute<Mailer>().Ask(new Mail("a", HonorsToken: true), 3 * Patience);

        await PassUntilAsync(cluster, () => _outbox.Runs == 1);
        await cluster.KillOwnerOf<IMailer>("a");
        await cluster.StartNode();
        await PassUntilAsync(cluster, () => _outbox.Runs == 2);
        await cluster.KillOwnerOf<IMailer>("a");
        await PassUntilAsync(cluster, () => answer.IsCompleted || _outbox.Runs > 2);
        _outbox.Done.SetResult();

        var failure = await Assert.ThrowsAsync<MeshException>(() => answer);
        Assert.Equal((Outcome.Unknown, 2), (failure.Outcome, _outbox.Runs));
    }

    private static async Task PassUntilAsync(MeshTestCluster cluster, Func<bool> isDone)
    {
        using var timeout = new CancellationTokenSource(Patience);
        while (!isDone())
        {
            await cluster.Pass(TimeSpan.FromMilliseconds(250));
            await Task.Delay(10, timeout.Token);
        }
    }

    private static MeshBuilder AddStateless(MeshBuilder mesh) => mesh
        .AddService<IMailer, StatelessMailer>()
        .Set("mesh.services.mailer.concurrency", "1")
        .Set("mesh.services.mailer.idempotent", "on")
        .Set("mesh.requests.default-deadline", "20s");

    private Task<MeshTestCluster> StartAsync(int nodes, bool isStored = true) => MeshTestCluster.StartAsync(
        nodes,
        _clock,
        mesh => (isStored ? mesh.AddService<IMailer, Mailer>() : AddStateless(mesh))
            .AddRoute<Mailer, IMailer>(route => route.On<Mail>(m => m.Key).Call((mailer, m) => mailer.Send(m.HonorsToken))),
        new() { Services = all => all.AddSingleton(_outbox), Timeout = Patience });

    public sealed record Mail(string Key, bool HonorsToken);

    public sealed class Outbox
    {
        private int _runs;

        public int Runs => Volatile.Read(ref _runs);

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Blocked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Unblocked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task SendAsync(CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref _runs);
            return Done.Task.WaitAsync(cancellationToken);
        }

        public Task BlockAsync()
        {
            Blocked.SetResult();
            return Unblocked.Task;
        }
    }

    public sealed class Mailer(IState<Entries> state, Outbox outbox) : IMailer
    {
        public async Task Send(bool honorsToken, CancellationToken cancellationToken)
        {
            await outbox.SendAsync(honorsToken ? cancellationToken : CancellationToken.None);
            state.Value = new() { All = [1] };
        }

        public Task Block() => outbox.BlockAsync();
    }

    public sealed class StatelessMailer(Outbox outbox) : IMailer
    {
        public Task Send(bool honorsToken, CancellationToken cancellationToken) => outbox.SendAsync(honorsToken ? cancellationToken : CancellationToken.None);

        public Task Block() => outbox.BlockAsync();
    }
}
