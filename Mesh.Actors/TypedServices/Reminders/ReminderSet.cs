using System.Collections.Immutable;
using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>The reminders of a key. Immutable.</summary>
/// <remarks>
/// Stored as JSON: <c>{"expiry":{"due":"2026-12-24T18:00:00+00:00","method":"expire","arguments":{}}}</c>. A stored format: later versions
/// must read it.
/// </remarks>
internal sealed class ReminderSet
{
    private readonly ImmutableSortedDictionary<string, StoredReminder> _all;
    private byte[]? _json; // as it was read, or written last
    private int _bytesOfTries = -1; // until it is asked for

    private ReminderSet(ImmutableSortedDictionary<string, StoredReminder> all) => _all = all;

    /// <summary>No reminders.</summary>
    public static ReminderSet Empty { get; } = new(ImmutableSortedDictionary.Create<string, StoredReminder>(StringComparer.Ordinal));

    /// <summary>All of them, by name.</summary>
    public IReadOnlyDictionary<string, StoredReminder> All => _all;

    /// <summary>When the key has to be woken; null if it does not have to be.</summary>
    public DateTimeOffset? Wake => _all.IsEmpty ? null : _all.Values.Min(reminder => reminder.NextAttemptAt);

    /// <summary>How many bytes of <see cref="ToJson"/> count tries. No limit includes them, or a key that is full could begin no reminder.</summary>
    public int BytesOfTries => _bytesOfTries >= 0 ? _bytesOfTries : _bytesOfTries = _all.Values
        .Where(reminder => reminder.Next is not null)
        .Sum(reminder => BytesOf(reminder) - BytesOf(reminder with { Tries = 0, UnknownEnds = 0, Next = null }));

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
        return read is not null && read.Values.All(reminder => reminder is { Method: not null, Arguments.ValueKind: JsonValueKind.Object })
            ? new(read.ToImmutableSortedDictionary(StringComparer.Ordinal)) { _json = json }
            : throw new JsonException("The reminders have no methods, or no arguments.");
    }

    /// <summary>Returns them as JSON in UTF-8; null if there are none.</summary>
    public byte[]? ToJson() => _all.IsEmpty ? null : _json ??= JsonSerializer.SerializeToUtf8Bytes(_all, ContractJson.Options);

    /// <summary>Returns those that are due, earliest first.</summary>
    public IEnumerable<(string Name, StoredReminder Reminder)> DueAt(DateTimeOffset now) => _all
        .Where(one => one.Value.NextAttemptAt <= now)
        .OrderBy(one => one.Value.NextAttemptAt)
        .Select(one => (one.Key, one.Value));

    /// <summary>Adds a reminder, or replaces the one of that name.</summary>
    public ReminderSet Set(string name, StoredReminder reminder) => new(_all.SetItem(name, reminder));

    /// <summary>Removes a reminder; returns the same set if there is none of that name.</summary>
    public ReminderSet Remove(string name) => _all.Remove(name) is var rest && rest == _all ? this : new(rest);

    private static int BytesOf(StoredReminder reminder) => JsonSerializer.SerializeToUtf8Bytes(reminder, ContractJson.Options).Length;
}
