using System.Collections.Concurrent;
using Mesh.Primitives;

namespace Mesh.TypedServices;

/// <content>What the node does for the mail of all keys: it looks after services in place of another node, and runs suspects one by one.</content>
internal sealed partial class NodeStore
{
    private readonly ConcurrentDictionary<string, TimeSpan> _sweeps = new(); // since when, in monotonic time

    private Suspects? _suspects;

    /// <summary>What may have ended a process. Only once the store is open.</summary>
    public Suspects Suspects => _suspects ?? Interlocked.CompareExchange(ref _suspects, new(Store, Clock), null) ?? _suspects;

    /// <summary>Whether this node looks after the mail of a service although it is not the first one that could.</summary>
    public bool SweepsFor(string service) =>
        _sweeps.TryGetValue(service, out var since) && node.RequestClock.Monotonic() - since < SweepRules.TakenFor;

    /// <summary>Lets this node do so for a while.</summary>
    public void SweepFor(string service)
    {
        _sweeps[service] = node.RequestClock.Monotonic();
        node.ThrottledLog.Of($"{service} sweep").SweepsInstead(service);
    }
}
