using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>The reminders of a key, and the <see cref="KeyMetadata"/> that is stored with them. Immutable.</summary>
/// <remarks>
/// Stored as JSON: <c>{"expiry":{"due":"2026-12-24T18:00:00+00:00","method":"expire","arguments":{}}}</c>. A stored format: later versions
/// must read it.
/// </remarks>
internal sealed class ReminderSet
{
    private readonly ImmutableSortedDictionary<string, StoredReminder> _all;
    private byte[]? _json; // as it was read, or written last
    private int _overheadBytes = -1; // until it is asked for

    private ReminderSet(ImmutableSortedDictionary<string, StoredReminder> all, KeyMetadata metadata) => (_all, Metadata) = (all, metadata);

    /// <summary>No reminders and no metadata.</summary>
    public static ReminderSet Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, StoredReminder>(StringComparer.Ordinal), KeyMetadata.None);

    /// <summary>All reminders, by name.</summary>
    public IReadOnlyDictionary<string, StoredReminder> All => _all;

    public KeyMetadata Metadata { get; }

    /// <summary>Whether there is nothing to store.</summary>
    public bool IsEmpty => _all.IsEmpty && Metadata.IsEmpty;

    /// <summary>The time under which the store finds the key; null if the key does not have to be woken.</summary>
    public DateTimeOffset? Wake
    {
        get
        {
            if (Metadata.KeepsActive)
            {
                return KeyWake.KeptActive;
            }

            var due = NextDue;
            return due < KeyWake.Earliest ? KeyWake.Earliest : due;
        }
    }

    /// <summary>When the next reminder or check of the expiry is due; null for never. A key with reminders does not expire.</summary>
    public DateTimeOffset? NextDue => _all.IsEmpty ? Metadata.Expiry?.CheckAt : _all.Values.Min(reminder => reminder.NextAttemptAt);

    /// <summary>
    /// How many bytes of <see cref="ToJson"/> are retry counts and metadata. No limit includes them, or a key that is full could not
    /// begin a reminder or subscribe.
    /// </summary>
    public int OverheadBytes => _overheadBytes >= 0 ? _overheadBytes : _overheadBytes = CountRetryBytes() + CountMetadataBytes();

    /// <summary>Reads what <see cref="ToJson"/> has written.</summary>
    /// <param name="json">Null for none.</param>
    /// <exception cref="JsonException">The JSON is not a set of reminders.</exception>
    public static ReminderSet Parse(byte[]? json)
    {
        if (json is null)
        {
            return Empty;
        }

        var read = JsonSerializer.Deserialize<Dictionary<string, StoredReminder>>(json, ContractJson.Options);
        if (read is null || !read.Values.All(reminder => reminder is { Method: not null, Arguments.ValueKind: JsonValueKind.Object }))
        {
            throw new JsonException("A stored reminder has no method or no arguments.");
        }

        var metadata = read.TryGetValue(KeyMetadata.EntryName, out var entry) ? KeyMetadata.FromEntry(entry) : null;
        if (metadata is not null)
        {
            read.Remove(KeyMetadata.EntryName);
        }

        return new(read.ToImmutableSortedDictionary(StringComparer.Ordinal), metadata ?? KeyMetadata.None) { _json = json };
    }

    /// <summary>Returns the set as JSON in UTF-8; null if it is empty.</summary>
    public byte[]? ToJson() =>
        IsEmpty ? null : _json ??= Serialize(Metadata.IsEmpty ? _all : _all.SetItem(KeyMetadata.EntryName, Metadata.ToEntry()));

    /// <summary>Returns those that are due, earliest first.</summary>
    public IEnumerable<(string Name, StoredReminder Reminder)> DueAt(DateTimeOffset now) => _all
        .Where(one => one.Value.NextAttemptAt <= now)
        .OrderBy(one => one.Value.NextAttemptAt)
        .Select(one => (one.Key, one.Value));

    /// <summary>Adds a reminder, or replaces the one of that name.</summary>
    public ReminderSet Set(string name, StoredReminder reminder) => new(_all.SetItem(name, reminder), Metadata);

    /// <summary>Removes a reminder; returns the same set if there is none of that name.</summary>
    public ReminderSet Remove(string name) => _all.Remove(name) is var rest && rest == _all ? this : new(rest, Metadata);

    /// <summary>Removes all reminders; returns the same set if there are none.</summary>
    public ReminderSet RemoveAll() => _all.IsEmpty ? this : new(Empty._all, Metadata);

    /// <summary>Replaces the metadata; returns the same set if it is equal.</summary>
    public ReminderSet With(KeyMetadata metadata) => metadata == Metadata ? this : new(_all, metadata);

    private static byte[] Serialize<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, ContractJson.Options);

    private int CountRetryBytes() => _all.Values
        .Where(reminder => reminder.Next is not null)
        .Sum(reminder => Serialize(reminder).Length - Serialize(reminder with { Tries = 0, UnknownEnds = 0, Next = null }).Length);

    private int CountMetadataBytes() => Metadata.IsEmpty ? 0 : ToJson()!.Length - (_all.IsEmpty ? 0 : Serialize(_all).Length);
}
