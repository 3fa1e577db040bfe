namespace Mesh.Tests.Simulation;

/// <summary>A process in simulated time: once it has ended its work never runs, and while it is frozen its work waits.</summary>
/// <param name="world">The world that it is in.</param>
internal abstract class WorldProcess(World world) : IDisposable
{
    private readonly Queue<Action> _postponed = new();
    private readonly HashSet<Action> _onOwnThread = new(ReferenceEqualityComparer.Instance);
    private TimeSpan _busyUntil;
    private bool _isPoolStarved;

    /// <summary>Its name in logs.</summary>
    public abstract string Name { get; }

    public bool IsAlive { get; private set; } = true;

    public bool IsFrozen { get; private set; }

    /// <summary>The extra time that each step takes; zero if the process is not starved.</summary>
    public TimeSpan StepCost { get; set; }

    /// <summary>When the process was last late for a reason outside its own code.</summary>
    public TimeSpan ImpairedUntil { get; private set; } = TimeSpan.MinValue;

    /// <summary>Schedules work of this process.</summary>
    public void Schedule(TimeSpan delay, Action work) => world.After(this, delay, work);

    /// <summary>Schedules work that has a dedicated thread, and so also runs while the thread pool is starved.</summary>
    public void ScheduleOnOwnThread(TimeSpan delay, Action work)
    {
        _onOwnThread.Add(work);
        Schedule(delay, work);
    }

    public void StarvePool() => _isPoolStarved = true;

    public void FreePool()
    {
        _isPoolStarved = false;
        RunPostponed();
    }

    /// <summary>Whether work that is due can't run now.</summary>
    public bool Postpones(Action work)
    {
        if (!IsAlive)
        {
            return true;
        }

        var needsPool = !_onOwnThread.Remove(work);
        if (IsFrozen || (_isPoolStarved && needsPool))
        {
            _postponed.Enqueue(work);
            return true;
        }

        if (_busyUntil > world.Now)
        {
            Schedule(_busyUntil - world.Now, work);
            return true;
        }

        if (StepCost > TimeSpan.Zero)
        {
            _busyUntil = world.Now + StepCost;
            ImpairedUntil = _busyUntil;
        }

        return false;
    }

    public void Freeze() => IsFrozen = true;

    /// <summary>
    /// Pauses the process as a virtual machine is paused, to be copied or moved: it does nothing, and afterwards its monotonic clock has not counted that.
    /// </summary>
    public void Pause(VirtualClock clock, TimeSpan lasts)
    {
        if (!IsFrozen && IsAlive)
        {
            Freeze();
            world.After(lasts, () =>
            {
                clock.StandStill(lasts);
                Resume();
            });
        }
    }

    /// <summary>Resumes the process, which then runs everything that has become due.</summary>
    public void Resume()
    {
        if (!IsFrozen)
        {
            return;
        }

        IsFrozen = false;
        RunPostponed();
    }

    private void RunPostponed()
    {
        ImpairedUntil = world.Now;
        while (_postponed.TryDequeue(out var work))
        {
            Schedule(TimeSpan.Zero, work);
        }
    }

    /// <summary>Ends the process immediately.</summary>
    public void Dispose() => IsAlive = false;
}
