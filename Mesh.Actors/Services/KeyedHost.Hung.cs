using System.Collections.Concurrent;

namespace Mesh.Services;

/// <content>Requests that ignore that their deadline has passed, and keep their keys.</content>
internal sealed partial class KeyedHost
{
    private readonly ConcurrentDictionary<KeyedCall, bool> _hung = new();

    /// <summary>
    /// The keys whose running request has ignored its deadline for some time; only those for which other requests have waited.
    /// </summary>
    /// <param name="time">For how long at least.</param>
    public IReadOnlyList<string> KeysHungFor(TimeSpan time)
    {
        foreach (var (call, _) in _hung.Where(one => one.Key.Activation.OverdueAt(Now) != one.Key))
        {
            _hung.TryRemove(call, out _); // it has ended
        }

        return [.. _hung.Keys.Where(call => Now - call.Deadline >= time).Select(call => call.Activation.Key).Order(StringComparer.Ordinal)];
    }

    /// <summary>Called when others wait for a request that ignores its deadline; the first time is logged.</summary>
    public void OnHung(KeyedCall call)
    {
        if (_hung.TryAdd(call, true))
        {
            Log.Of($"{Definition.Name} hangs").RequestHangs(Definition.Name, call.Activation.Key);
        }
    }
}
