using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Reports collections whose entries have keys of another type than this version uses. Thread-safe.</summary>
/// <param name="node">The node's log, alarms and clock.</param>
internal sealed class EntryKeyCheck(NodeContext node)
{
    private const string AlarmKind = "entries-incompatible";

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AlarmLifetime = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<(string Service, string Collection), TimeSpan> _checkedAt = new();
    private readonly ConcurrentDictionary<string, TimeSpan> _alarmRaisedAt = new();

    private TimeSpan Now => node.RequestClock.Monotonic();

    /// <summary>Returns true at most once per interval for a collection, because checking its keys needs another read.</summary>
    public bool TryBeginKeyCheck(string service, string collection)
    {
        if (_checkedAt.TryGetValue((service, collection), out var time) && Now - time < Interval)
        {
            return false;
        }

        _checkedAt[(service, collection)] = Now;
        return true;
    }

    /// <summary>Reports that a collection has an entry whose key was stored for another type.</summary>
    public void OnEntryKeyMismatch(in DurableKey key, string collection, Type keyType)
    {
        node.Log.EntryKeyMismatch(collection, key.Key, key.Service, TypeNames.Of(keyType));
        _alarmRaisedAt[key.Service] = Now;
        var text = $"Entries of the collection '{collection}' of '{key.Service}', for example in key '{key.Key}', have keys of another type "
            + $"than {TypeNames.Of(keyType)}, so lookups miss them. Restore the type.";
        node.Alarms.Raise(AlarmKind, key.Service, text);
    }

    /// <summary>Ends old alarms. Called periodically.</summary>
    public void Review()
    {
        foreach (var alarm in _alarmRaisedAt)
        {
            if (Now - alarm.Value >= AlarmLifetime && _alarmRaisedAt.TryRemove(alarm))
            {
                node.Alarms.Clear(AlarmKind, alarm.Key);
            }
        }
    }
}
