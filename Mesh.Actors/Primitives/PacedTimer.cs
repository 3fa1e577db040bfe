namespace Mesh.Primitives;

/// <summary>A timer with two paces: one while its node is busy, and a slower one otherwise. Thread-safe.</summary>
internal sealed class PacedTimer : IDisposable
{
    private readonly Lock _gate = new();
    private readonly TimeProvider _clock;
    private readonly BusyState _state;
    private readonly Func<TimeSpan, bool> _tick;
    private readonly TimeSpan _busy;
    private readonly TimeSpan _idle;
    private readonly ITimer _timer;
    private bool _isFast;
    private TimeSpan _dueAt;

    /// <param name="clock">The clock of the timer.</param>
    /// <param name="state">Whether the node is busy.</param>
    /// <param name="busy">The time between two calls while it is.</param>
    /// <param name="idle">The same while it is not.</param>
    /// <param name="tick">Gets the monotonic time when it was due, and returns whether the next call is wanted soon even if the node is
    /// idle.</param>
    public PacedTimer(TimeProvider clock, BusyState state, TimeSpan busy, TimeSpan idle, Func<TimeSpan, bool> tick)
    {
        (_clock, _state, _busy, _idle, _tick) = (clock, state, busy, idle, tick);
        _timer = clock.CreateTimer(static timer => ((PacedTimer)timer!).Tick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        SetPace(isFast: true);
        state.Began += SpeedUp;
    }

    public void Dispose()
    {
        _state.Began -= SpeedUp;
        _timer.Dispose();
    }

    private void Tick()
    {
        TimeSpan dueAt;
        lock (_gate)
        {
            dueAt = _dueAt;
            _dueAt = _clock.Monotonic() + (_isFast ? _busy : _idle);
        }

        SetPace(_tick(dueAt) || _state.IsBusy);
        if (_state.IsBusy)
        {
            SpeedUp(); // the node may have just become busy
        }
    }

    private void SpeedUp() => SetPace(isFast: true);

    private void SetPace(bool isFast)
    {
        lock (_gate)
        {
            if (_isFast != isFast)
            {
                _isFast = isFast;
                var period = isFast ? _busy : _idle;
                _dueAt = _clock.Monotonic() + period;
                _timer.Change(period, period);
            }
        }
    }
}
