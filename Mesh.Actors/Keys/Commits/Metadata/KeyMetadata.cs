using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>What Mesh stores about a key for its own use. The store keeps it in the <see cref="ReminderColumn"/>.</summary>
/// <remarks>
/// A stored format. It has the shape of a reminder, under a name that no reminder can have:
/// <c>"":{"due":"…","method":"$key","arguments":{"changedAt":"…","version":7,"subscriptions":["orders/anna"]}}</c>.
/// </remarks>
/// <param name="Subscriptions">The key's recorded subscriptions.</param>
/// <param name="Expiry">Null if the key does not expire.</param>
internal sealed record KeyMetadata(KeySubscriptions Subscriptions, KeyExpiry? Expiry)
{
    /// <summary>The name of the entry among the reminders.</summary>
    public const string EntryName = "";

    private const string Method = "$key";

    private static readonly DateTimeOffset Never = new(9999, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static KeyMetadata None { get; } = new(KeySubscriptions.None, null);

    /// <summary>Whether each owner of the key activates it without a call. See <see cref="IKeyActivation"/>.</summary>
    public bool KeepsActive { get; init; }

    /// <inheritdoc cref="IKeyJournal.JournalPosition"/>
    public JournalPosition? Journal { get; init; }

    public bool IsEmpty => Subscriptions.IsEmpty && Expiry is null && !KeepsActive && Journal is null;

    /// <summary>Reads the entry; returns null if it is an ordinary reminder.</summary>
    /// <exception cref="JsonException">The entry is malformed.</exception>
    public static KeyMetadata? FromEntry(StoredReminder entry)
    {
        if (entry.Method != Method)
        {
            return null;
        }

        var stored = entry.Arguments.Deserialize<Arguments>(ContractJson.Options)!;
        var expiry = stored.ChangedAt is { } changedAt ? new KeyExpiry(changedAt, stored.Version, entry.Due) : null;
        return new(KeySubscriptions.FromNames(stored.Subscriptions ?? []), expiry)
        {
            KeepsActive = stored.KeepsActive,
            Journal = stored.Journal,
        };
    }

    public StoredReminder ToEntry()
    {
        var stored = new Arguments
        {
            ChangedAt = Expiry?.ChangedAt,
            Version = Expiry?.Version ?? 0,
            KeepsActive = KeepsActive,
            Journal = Journal,
            Subscriptions = Subscriptions.IsEmpty ? null : [.. Subscriptions.Names],
        };
        return new(Expiry?.CheckAt ?? Never, Method, JsonSerializer.SerializeToElement(stored, ContractJson.Options));
    }

    private sealed record Arguments
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public DateTimeOffset? ChangedAt { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Version { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string?[]? Subscriptions { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool KeepsActive { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public JournalPosition? Journal { get; init; }
    }
}
