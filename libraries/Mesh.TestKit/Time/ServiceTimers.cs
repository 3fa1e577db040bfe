using System.Collections.Concurrent;

namespace Mesh.TestKit.Time;

/// <summary>The timers that services and steps have set on the test's clock. Thread-safe.</summary>
internal sealed class ServiceTimers
{
    private readonly ConcurrentDictionary<ITimer, Entry> _timers = new();

    private IEnumerable<Entry> Live => _timers.Values.Where(timer => timer.Node.IsAlive);

    public DateTimeOffset? FindNextDue(DateTimeOffset now) => Live.Min(timer => timer.Due > now ? timer.Due : (DateTimeOffset?)null);

    /// <summary>Returns how many steps wait for a timer, and the earliest time at which one continues.</summary>
    public (int Steps, DateTimeOffset? Next) ReadSteps()
    {
        var timers = Live.Where(timer => timer.Step is not null).ToArray();
        return (timers.DistinctBy(timer => timer.Step, ReferenceEqualityComparer.Instance).Count(), timers.Min(timer => (DateTimeOffset?)timer.Due));
    }

    /// <summary>Replaces the entry of a timer; null removes it.</summary>
    public void Set(ITimer timer, Entry? entry)
    {
        if (_timers.TryRemove(timer, out var previous))
        {
            previous.Wait?.Dispose();
        }

        if (entry is not null && !_timers.TryAdd(timer, entry))
        {
            entry.Wait?.Dispose();
        }
    }

    /// <param name="Node">The timer's node.</param>
    /// <param name="Due">When the timer fires.</param>
    /// <param name="Step">The attempt that has set the timer; null outside a step.</param>
    /// <param name="Wait">The wait of the method that has set the timer; null outside a method.</param>
    internal sealed record Entry(NodeLife Node, DateTimeOffset Due, object? Step, IDisposable? Wait);
}
