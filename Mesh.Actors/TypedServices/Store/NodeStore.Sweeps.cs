using System.Collections.Concurrent;
using Mesh.Primitives;

namespace Mesh.TypedServices;

/// <content>Node-wide work for mailboxes: sweeping services in place of another node, and running suspects one at a time.</content>
internal sealed partial class NodeStore
{
    private readonly ConcurrentDictionary<string, TimeSpan> _sweeps = new(); // since when, in monotonic time

    private Suspects? _suspects;

    /// <summary>The calls that may have crashed a process. Available once the store is open.</summary>
    public Suspects Suspects => _suspects ?? Interlocked.CompareExchange(ref _suspects, new(Store, Clock), null) ?? _suspects;

    /// <summary>Raises the alarm for reminders that keep failing.</summary>
    public FailingReminders FailingReminders { get; } = new(node);

    /// <summary>Whether this node sweeps the mail of a service although it is not first in line.</summary>
    public bool SweepsFor(string service) =>
        _sweeps.TryGetValue(service, out var since) && node.RequestClock.Monotonic() - since < SweepRules.TakenFor;

    /// <summary>Makes this node sweep the service for a while.</summary>
    public void SweepFor(string service)
    {
        _sweeps[service] = node.RequestClock.Monotonic();
        node.ThrottledLog.Of($"{service} sweep").SweepsInstead(service);
    }
}
