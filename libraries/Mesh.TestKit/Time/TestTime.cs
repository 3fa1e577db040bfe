namespace Mesh.TestKit.Time;

/// <summary>The test's clock as a cluster sees it. When the test moves the clock, each timer waits for the work that it triggers.</summary>
/// <remarks>
/// A <c>FakeTimeProvider</c> fires due timers on any thread that reads it or sets a timer. Such a thread of a node may hold a lock, so it
/// does not wait.
/// </remarks>
/// <param name="clock">The test's clock.</param>
/// <param name="cluster">Shows whether the cluster still exists.</param>
/// <param name="waitForWork">Blocks until the cluster has nothing to do.</param>
internal sealed class TestTime(TimeProvider clock, NodeLife cluster, Action waitForWork) : TimeProvider
{
    [ThreadStatic]
    private static int _useDepth;

    public override long TimestampFrequency => clock.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

    public override long GetTimestamp() => Use(static clock => clock.GetTimestamp(), clock);

    public override DateTimeOffset GetUtcNow() => Use(static clock => clock.GetUtcNow(), clock);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        return new Timer(Use(clock => clock.CreateTimer(Elapse, state, dueTime, period), clock));

        void Elapse(object? state)
        {
            callback(state);
            if (_useDepth == 0 && cluster.IsAlive)
            {
                waitForWork();
            }
        }
    }

    private static TResult Use<T, TResult>(Func<T, TResult> use, T target)
    {
        _useDepth++;
        try
        {
            return use(target);
        }
        finally
        {
            _useDepth--;
        }
    }

    private sealed class Timer(ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => Use(timer => timer.Change(dueTime, period), timer);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
