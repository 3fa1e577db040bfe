using Mesh.Primitives;
using Microsoft.Extensions.Logging;

namespace Mesh.Telemetry;

/// <summary>What every component of a node needs: the node's name, its clock and its log.</summary>
/// <param name="name">The node's name.</param>
/// <param name="clock">The node's clock.</param>
/// <param name="log">The node's log.</param>
/// <param name="safeguards">The safeguards that a test has switched off; null for none.</param>
internal sealed class NodeContext(string name, TimeProvider clock, ILogger log, Safeguards? safeguards = null)
{
    public string Name { get; } = name;

    /// <summary>Makes the node's random draws differ from those of other nodes, and repeat when the same run is repeated.</summary>
    public ulong Seed { get; init; }

    /// <summary>Measures what keeps the cluster together: links, leases, membership.</summary>
    public TimeProvider Clock { get; } = clock;

    /// <summary>
    /// Measures requests and the keys that they use: deadlines, pauses, passivation. The same as <see cref="Clock"/> except in the test
    /// kit.
    /// </summary>
    public TimeProvider RequestClock { get; init; } = clock;

    /// <summary>Follows the work of a node in a test cluster; null for any other node.</summary>
    public WorkTracker? Tracker { get; init; }

    /// <summary>Spreads the retries of messages, reminders and steps.</summary>
    public RetryJitter Jitter { get; init; }

    public RetryCounts Retries { get; } = new();

    public ILogger Log { get; } = new ExceptionSafeLogger(log);

    /// <summary>The same log, for events that may recur in quick succession.</summary>
    public ThrottledLog ThrottledLog { get; } = new(log, clock);

    /// <summary>The alarms that the node's components have raised.</summary>
    public RaisedAlarms Alarms { get; } = new(name);

    /// <summary>Whether the node has requests in progress.</summary>
    public BusyState Busy { get; } = new();

    /// <summary>How much the node has lacked processor time in the last half minute, from 1 to <c>mesh.detection.max-doubt</c>.</summary>
    public int LastingDoubt { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = 1;

    /// <summary>Whether the thread pool is starved, or was within the last seconds. Timeouts then say little about their cause.</summary>
    public bool IsPoolStarved { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the node has recently lacked threads or processor time, which is then the likely cause of a timeout.</summary>
    /// <remarks>The doubt of a node in a test cluster comes from the jumps of its clock.</remarks>
    public bool LacksProcessor => IsPoolStarved || (LastingDoubt > 1 && Tracker is null);

    /// <summary>Whether a test is resetting the node. Background work is then dropped instead of retried.</summary>
    public bool IsResetting
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public Safeguards Safeguards { get; } = safeguards ?? Safeguards.All;
}
