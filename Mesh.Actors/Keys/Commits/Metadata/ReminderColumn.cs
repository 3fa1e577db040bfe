using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The reminders and the <see cref="KeyMetadata"/> of a key, as the store keeps them: together in one column. Immutable.</summary>
/// <remarks>
/// Stored as JSON: <c>{"expiry":{"due":"2026-12-24T18:00:00+00:00","method":"expire","arguments":{}}}</c>. A stored format: later versions
/// must read it.
/// </remarks>
internal sealed class ReminderColumn
{
    private byte[]? _json; // the JSON that was last read or written
    private int _overheadBytes = -1; // -1 until first use

    private ReminderColumn(ReminderSet reminders, KeyMetadata metadata) => (Reminders, Metadata) = (reminders, metadata);

    /// <summary>No reminders and no metadata.</summary>
    public static ReminderColumn Empty { get; } = new(ReminderSet.Empty, KeyMetadata.None);

    public ReminderSet Reminders { get; }

    public KeyMetadata Metadata { get; }

    /// <summary>Whether there is nothing to store.</summary>
    public bool IsEmpty => Reminders.IsEmpty && Metadata.IsEmpty;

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
    public DateTimeOffset? NextDue => Reminders.NextDue ?? Metadata.Expiry?.CheckAt;

    /// <summary>
    /// How many bytes of <see cref="ToJson"/> are retry counts, errors and metadata. Size limits exclude these bytes, so that a full key
    /// can still begin a reminder or subscribe.
    /// </summary>
    public int OverheadBytes => _overheadBytes >= 0 ? _overheadBytes : _overheadBytes = CountRetryBytes() + CountMetadataBytes();

    /// <summary>Parses the result of <see cref="ToJson"/>.</summary>
    /// <param name="json">The stored JSON; null for an empty column.</param>
    /// <exception cref="JsonException">The JSON is not a set of reminders.</exception>
    public static ReminderColumn Parse(byte[]? json)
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

        return new(new(read.ToImmutableSortedDictionary(StringComparer.Ordinal)), metadata ?? KeyMetadata.None) { _json = json };
    }

    /// <summary>Returns the column as JSON in UTF-8; null if it is empty.</summary>
    public byte[]? ToJson() => IsEmpty
        ? null
        : _json ??= Serialize(Metadata.IsEmpty ? Reminders.All : Reminders.All.SetItem(KeyMetadata.EntryName, Metadata.ToEntry()));

    /// <summary>Replaces the contents. Returns the same object if they are unchanged, so that a commit keeps the stored bytes.</summary>
    public ReminderColumn With(ReminderSet reminders, KeyMetadata metadata) =>
        reminders == Reminders && metadata == Metadata ? this : new(reminders, metadata);

    private static byte[] Serialize<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, ContractJson.Options);

    private int CountRetryBytes() => Reminders.All.Values
        .Where(reminder => reminder.Next is not null)
        .Sum(reminder => Serialize(reminder).Length
            - Serialize(reminder with { Tries = 0, UnknownEnds = 0, Next = null, Error = null }).Length);

    private int CountMetadataBytes() => Metadata.IsEmpty ? 0 : ToJson()!.Length - (Reminders.IsEmpty ? 0 : Serialize(Reminders.All).Length);
}
