using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

public sealed class SettleTests
{
    [MeshService("clock")]
    public interface IClock
    {
        ValueTask Expose();
    }

    private static TimeProvider? ServicesClock { get; set; }

    /// <summary>Only one thread fires the timers of a <see cref="FakeTimeProvider"/>, and <c>Advance</c> does not wait for that thread.</summary>
    [Fact]
    public async Task Settle_AnotherThreadIsInsideTheClockDuringAdvance_WaitsForTheDueTimers()
    {
        var clock = new FakeTimeProvider();
        await using var cluster = await MeshTestCluster.StartAsync(1, clock, mesh => mesh.AddService<IClock, Clock>());
        await cluster.Get<IClock>("a").Expose();
        await cluster.Settle();
        var fired = new TaskCompletionSource();
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var leave = new ManualResetEventSlim();
        using var due = ServicesClock!.CreateTimer(_ => fired.SetResult(), null, TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
        var other = Task.Run(() => ServicesClock.CreateTimer(StayInside, null, TimeSpan.Zero, Timeout.InfiniteTimeSpan));
        await entered.Task;

        clock.Advance(TimeSpan.FromMilliseconds(1));
        var settled = cluster.Settle();
        var hasSettledEarly = SpinWait.SpinUntil(() => settled.IsCompleted, TimeSpan.FromMilliseconds(300)); // a continuation could be late
        leave.Set();
        await settled;

        Assert.False(hasSettledEarly);
        Assert.True(fired.Task.IsCompleted);
        await (await other).DisposeAsync();

        void StayInside(object? state)
        {
            entered.SetResult();
            leave.Wait();
        }
    }

    private sealed class Clock(TimeProvider clock) : IClock
    {
        public ValueTask Expose()
        {
            ServicesClock = clock;
            return default;
        }
    }
}
