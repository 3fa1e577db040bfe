namespace Mesh.TestKit.Time;

/// <summary>The timers on the test's clock that the steps of workflows are waiting for. Thread-safe.</summary>
internal sealed class StepTimers
{
    private readonly Dictionary<ITimer, (object Step, NodeLife Node, DateTimeOffset Due)> _timers = []; // also the lock

    /// <summary>Returns how many steps wait for a timer, and the earliest time at which one continues.</summary>
    public (int Steps, DateTimeOffset? Next) Read()
    {
        lock (_timers)
        {
            var live = _timers.Values.Where(timer => timer.Node.IsAlive).ToArray();
            return (live.Select(timer => timer.Step).Distinct(ReferenceEqualityComparer.Instance).Count(), live.Min(timer => (DateTimeOffset?)timer.Due));
        }
    }

    public void Set(ITimer timer, object step, NodeLife node, DateTimeOffset due)
    {
        lock (_timers)
        {
            _timers[timer] = (step, node, due);
        }
    }

    public void Remove(ITimer timer)
    {
        lock (_timers)
        {
            _timers.Remove(timer);
        }
    }
}
