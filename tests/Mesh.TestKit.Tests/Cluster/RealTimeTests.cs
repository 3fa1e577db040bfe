using System.Runtime.CompilerServices;
using Mesh.TestKit.Time;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

public sealed class RealTimeTests
{
    [MeshService("quiet")]
    public interface IQuiet
    {
        [ReadOnly]
        IAsyncEnumerable<int> Read(CancellationToken cancellationToken = default);
    }

    [Fact]
    public void RequestClock_ServicesRunInRealTime_DoesNotAddRealTimeAgain()
    {
        foreach (var clock in new[] { TimeProvider.System, new OtherDate() })
        {
            Assert.Same(clock, new ClusterClocks(clock, new FakeTimeProvider(), TimeProvider.System).Requests);
        }

        Assert.False(ClusterClocks.RunsInRealTime(new FakeTimeProvider()));
    }

    [Fact]
    public async Task Stream_SilentForLongerThanTheDeadlineWhileTheTestsClockStands_Continues()
    {
        var deadline = TimeSpan.FromSeconds(5); // an empty page is sent after half of the deadline, and has the other half to arrive
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddService<IQuiet, Quiet>(),
            new() { Services = services => services.AddSingleton(new Silence(deadline * 1.1)) });

        var items = await cluster.Get<IQuiet>("a", new RequestOptions { Deadline = deadline }).Read().ToListAsync();

        Assert.Equal([1, 2], items);
    }

    internal sealed record Silence(TimeSpan Duration);

    internal sealed class Quiet(Silence silence) : IQuiet
    {
        public async IAsyncEnumerable<int> Read([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            yield return 1;
            await Task.Delay(silence.Duration, cancellationToken); // stands for an external system, which takes real time
            yield return 2;
        }
    }

    private sealed class OtherDate : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;
    }
}
