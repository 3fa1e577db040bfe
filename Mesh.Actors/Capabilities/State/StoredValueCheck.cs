using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>Reports stored values, other than state and arguments, that this version reads with empty members. Thread-safe.</summary>
/// <param name="node">The node's log, alarms and clock.</param>
internal sealed class StoredValueCheck(NodeContext node)
{
    private const string AlarmKind = "entries-incompatible";

    /// <summary>The time before a collection is compared again. After a rename, all older entries differ in the same way.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan AlarmLifetime = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<(string Service, string Collection), TimeSpan> _valuesReportedAt = new();
    private readonly ConcurrentDictionary<(string Service, string Collection), TimeSpan> _keysCheckedAt = new();
    private readonly ConcurrentDictionary<string, TimeSpan> _alarmRaisedAt = new();

    private TimeSpan Now => node.RequestClock.Monotonic();

    /// <summary>Returns the differences if an object in the JSON has both unknown and missing members; otherwise null.</summary>
    public static MemberComparison? Compare(JsonTypeInfo type, ReadOnlyMemory<byte> json)
    {
        try
        {
            // The first test is the cheaper one.
            var declared = JsonMembers.TypeOf(type.Options, type.Type);
            if (declared.Kind == JsonTypeInfoKind.None || !UnknownMembers.AreIn(json, declared))
            {
                return null;
            }
        }
        catch (JsonException)
        {
            return null; // the code that reads the value reports the error
        }

        return MemberComparison.CompareValue(type, json) is { HasReplacedMembers: true } comparison ? comparison : null;
    }

    /// <summary>Checks the value of an entry that a method has read.</summary>
    public void InspectEntry(in DurableKey key, string collection, JsonTypeInfo type, byte[] json)
    {
        if (IsRecent(_valuesReportedAt, key.Service, collection) || Compare(type, json) is not { } comparison)
        {
            return;
        }

        _valuesReportedAt[(key.Service, collection)] = Now;
        node.Log.StoredValueMismatch($"an entry of the collection '{collection}'", key.Key, key.Service, comparison.ToString());
        if (comparison.HasRenamedMembers)
        {
            RaiseAlarm(key, collection, $"are read with empty members. {comparison} Restore the JSON names with [JsonPropertyName].");
        }
    }

    /// <summary>Checks the stored result that a repeated request gets.</summary>
    /// <param name="key">The key.</param>
    /// <param name="contract">The contract of the key's service.</param>
    /// <param name="call">The payload of the request.</param>
    /// <param name="result">The stored result.</param>
    public void InspectReply(in DurableKey key, ServiceContract contract, ReadOnlySpan<byte> call, ReadOnlyMemory<byte> result)
    {
        if (TypedCall.TryRead(call, out var name, out var format, out _) && format.IsEmpty
            && contract.Find(name) is { IsStream: false, ResultType: { } resultType } method
            && Compare(method.Json.GetTypeInfo(resultType), result) is { } comparison)
        {
            node.ThrottledLog.Of($"{key.Service} {method.Name}")
                .StoredValueMismatch($"the stored reply of {method.Name}", key.Key, key.Service, comparison.ToString());
        }
    }

    /// <summary>Returns true at most once per interval for a collection, because checking its keys needs another read.</summary>
    public bool TryBeginKeyCheck(string service, string collection)
    {
        if (IsRecent(_keysCheckedAt, service, collection))
        {
            return false;
        }

        _keysCheckedAt[(service, collection)] = Now;
        return true;
    }

    /// <summary>Reports that a collection has an entry whose key was stored for another type.</summary>
    public void OnEntryKeyMismatch(in DurableKey key, string collection, Type keyType)
    {
        node.Log.EntryKeyMismatch(collection, key.Key, key.Service, TypeNames.Of(keyType));
        RaiseAlarm(key, collection, $"have keys of another type than {TypeNames.Of(keyType)}, so lookups miss them. Restore the type.");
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

    private bool IsRecent(ConcurrentDictionary<(string Service, string Collection), TimeSpan> times, string service, string collection) =>
        times.TryGetValue((service, collection), out var time) && Now - time < Interval;

    private void RaiseAlarm(in DurableKey key, string collection, string problem)
    {
        _alarmRaisedAt[key.Service] = Now;
        var text = $"Entries of the collection '{collection}' of '{key.Service}', for example in key '{key.Key}', {problem}";
        node.Alarms.Raise(AlarmKind, key.Service, text);
    }
}
