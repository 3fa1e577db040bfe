using Mesh.Workflows;

namespace Mesh.TestKit.Time;

/// <summary>A clock as one node sees it. Its timers run as work of the cluster, and never fire after the node's end. Thread-safe.</summary>
/// <param name="clock">The clock.</param>
/// <param name="node">Shows whether the node lives.</param>
/// <param name="work">The work of the cluster.</param>
/// <param name="timers">Learns of each timer; null for the clocks that only Mesh uses.</param>
internal sealed class NodeTime(TimeProvider clock, NodeLife node, PendingWork work, ServiceTimers? timers = null) : TimeProvider
{
    public override long TimestampFrequency => clock.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

    public override long GetTimestamp() => clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        // Only Task.Delay passes a task without a result. Any other timer may be a timeout, so its method keeps the grace.
        var isDelay = state is Task && !state.GetType().IsGenericType;
        var method = timers is null ? null : RunningMethods.Current;
        var timer = new Timer(clock, node, timers, isDelay ? method : null, () =>
        {
            method?.Waited = TimeSpan.Zero; // the method may continue, and await something else
            using var scope = work.Enter();
            callback(state);
        });
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer : ITimer
    {
        private readonly TimeProvider _clock;
        private readonly NodeLife _node;
        private readonly ServiceTimers? _timers;
        private readonly RunningMethods.Method? _method;
        private readonly ITimer _timer;
        private readonly object? _step = StepFlow.Current;
        private TimeSpan _period;

        public Timer(TimeProvider clock, NodeLife node, ServiceTimers? timers, RunningMethods.Method? method, Action callback)
        {
            (_clock, _node, _timers, _method) = (clock, node, timers, method);
            _timer = clock.CreateTimer(_ => Elapse(callback), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            Track(dueTime, _step);
            return _timer.Change(dueTime, period);
        }

        public void Dispose()
        {
            _timers?.Set(this, null);
            _timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            _timers?.Set(this, null);
            return _timer.DisposeAsync();
        }

        private void Track(TimeSpan dueTime, object? step) =>
            _timers?.Set(this, dueTime > TimeSpan.Zero ? new(_node, _clock.GetUtcNow() + dueTime, step, _method?.BeginWait()) : null);

        private void Elapse(Action callback)
        {
            if (_node.IsAlive)
            {
                Track(_period, step: null); // a periodic timer can outlive the step that has created it
                callback();
            }
            else
            {
                _method?.Dispose(); // its delay never ends
                Dispose(); // nobody else will
            }
        }
    }
}
