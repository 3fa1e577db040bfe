using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Does the work of <see cref="KeyChanges{T}"/> that needs the node, so that each copy holds one reference. Thread-safe.</summary>
internal sealed class WorkingCopySupport(
    NodeContext node,
    KeySettings settings,
    OutboxSettings outbox,
    StoreConnection connection,
    ActiveIndexes activeIndexes,
    EntryKeyCheck entryKeys,
    ServiceVersions versions)
{
    private readonly Func<string, bool> _hasNewerVersion = versions.HasNewerVersion;

    public OutboxSettings Outbox => outbox;

    public IReadOnlyList<IndexValue> GetIndexValues<T>(string service, T state)
        where T : class => activeIndexes.GetValues(service, StateIndexes.Get(typeof(T), settings.Json), state);

    public RequestReminders BeginReminders(RequestReminders prototype, RequestAccess access, ReminderSet before, long version) =>
        prototype.Begin(access, before, version, node.RequestClock, settings.MaxPayloadBytes, connection.Store.NewId);

    public RequestCollections BeginCollections(RequestAccess access, DurableKey key, StoredEntries entries, CollectionChanges changes) =>
        new(access, entries, changes) { Key = key, Check = entryKeys, HasNewerVersion = _hasNewerVersion };
}
