using System.Collections.Concurrent;
using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>The limits that this node defines, and what it has counted as their owner. Thread-safe.</summary>
/// <param name="settings">The settings by name.</param>
/// <param name="node">This node.</param>
internal sealed class NodeLimits(IReadOnlyDictionary<string, LimitSettings> settings, NodeContext node)
{
    /// <summary>The number of waiters of a limit that are loaded ahead of their grants, and of such calls in flight.</summary>
    public const int MaxPrepared = 32;

    private int _preparing;

    public required BackgroundCalls Calls { get; init; }

    public IReadOnlyDictionary<string, LimitSettings> Settings => settings;

    /// <summary>Also has the limits that this node has owned without defining them.</summary>
    public ConcurrentDictionary<string, LimitCounters> Counters { get; } =
        new(settings.Keys.Select(name => KeyValuePair.Create(name, new LimitCounters())));

    /// <summary>Whether no member of the cluster offers a workflow.</summary>
    public Func<string, bool> IsMissing { get; init; } = static _ => false;

    public PauseGate Pauses { get; init; } = new(node.RequestClock);

    public TimeProvider Clock => node.RequestClock;

    public ThrottledLog Log => node.ThrottledLog;

    public Safeguards Safeguards => node.Safeguards;

    /// <summary>Lets the owner of a waiter load it, unless too many such calls are in flight.</summary>
    public void Prepare(SlotClaim waiter) => Calls.Run(async () =>
    {
        if (Interlocked.Increment(ref _preparing) <= MaxPrepared)
        {
            await Calls.TryCallAsync(waiter.Service, waiter.Key, SystemCalls.Prepare).ConfigureAwait(false);
        }

        Interlocked.Decrement(ref _preparing);
    });
}

/// <summary>The grants of one limit on this node. Thread-safe.</summary>
internal sealed class LimitCounters
{
    private long _grants;
    private long _waitedMilliseconds;

    public long Grants => Volatile.Read(ref _grants);

    /// <summary>The total time from the start of a step to each of its grants.</summary>
    public double WaitedSeconds => Volatile.Read(ref _waitedMilliseconds) / 1_000.0;

    public void OnGranted(TimeSpan waited)
    {
        Interlocked.Increment(ref _grants);
        Interlocked.Add(ref _waitedMilliseconds, Math.Max(0, (long)waited.TotalMilliseconds));
    }
}
