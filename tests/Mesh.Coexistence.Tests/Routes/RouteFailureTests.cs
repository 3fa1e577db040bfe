using Akka.Actor;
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
        _clock.Advance(TimeSpan.FromSeconds(3));
        await PassUntilAsync(cluster, () => answer.IsCompleted);
        _outbox.Done.SetResult();

        var failure = await Assert.ThrowsAsync<MeshException>(() => answer);
        Assert.Equal((Outcome.Unknown, Reason.DeadlineExceeded, 1), (failure.Outcome, failure.Reason, _outbox.Runs));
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

    private Task<MeshTestCluster> StartAsync(int nodes) => MeshTestCluster.StartAsync(
        nodes,
        _clock,
        mesh => mesh.AddService<IMailer, Mailer>().AddRoute<Mailer, IMailer>(route => route.On<Mail>(m => m.Key).Call((mailer, m) => mailer.Send(m.HonorsToken))),
        new() { Services = all => all.AddSingleton(_outbox), Timeout = Patience });

    public sealed record Mail(string Key, bool HonorsToken);

    public sealed class Outbox
    {
        private int _runs;

        public int Runs => Volatile.Read(ref _runs);

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Count() => Interlocked.Increment(ref _runs);
    }

    public sealed class Mailer(IState<Entries> state, Outbox outbox) : IMailer
    {
        public async Task Send(bool honorsToken, CancellationToken cancellationToken)
        {
            outbox.Count();
            await outbox.Done.Task.WaitAsync(honorsToken ? cancellationToken : CancellationToken.None);
            state.Value = new() { All = [1] };
        }
    }
}
