using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Mesh.Storage.Migration;

/// <summary>Takes the delayed messages out of a key's reminders, where the schema versions 3 and 4 kept them until they were due. Pure.</summary>
/// <param name="Reminders">The remaining reminders, with their bytes; null if none remains.</param>
/// <param name="Wake">The key's wake time.</param>
/// <param name="Rows">The delayed messages in the order in which they were sent. Each has the number with which it was sent.</param>
internal sealed record LegacyReminders(byte[]? Reminders, DateTimeOffset? Wake, IReadOnlyList<StoredMessage> Rows)
{
    /// <summary>Returns null if the key has no delayed message, or if its reminders cannot be read.</summary>
    public static LegacyReminders? Extract(DurableKey key, byte[]? reminders, DateTimeOffset now)
    {
        if (reminders.AsSpan().IndexOf("\"$defer:"u8) < 0)
        {
            return null;
        }

        try
        {
            var all = JsonElement.Parse(reminders, new() { MaxDepth = int.MaxValue }).EnumerateObject()
                .ToLookup(member => member.Name.StartsWith(LegacyCall.DelayPrefix, StringComparison.Ordinal));
            StoredMessage[] rows = [.. all[true].Select(member => Convert(key, member.Value, now)).OrderBy(row => row.Seq)];
            return rows.Length == 0 ? null : new(Write(all[false]), FindWake(all[false]), rows);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            return null; // the key reports its unreadable reminders when it is loaded
        }
    }

    private static StoredMessage Convert(DurableKey key, JsonElement reminder, DateTimeOffset now)
    {
        var due = RowUpdate.ToMilliseconds(reminder.GetProperty("due").GetDateTimeOffset());
        var arguments = JsonMarshal.GetRawUtf8Value(reminder.GetProperty("arguments")).ToArray();
        var row = new LegacyRow(key, reminder.GetProperty("method").GetString() ?? "", arguments)
        {
            Seq = reminder.TryGetProperty("setIn", out var number) ? number.GetInt64() : 0,
            Id = reminder.TryGetProperty("id", out var id) ? id.GetGuid() : null,
        }.Convert(now);
        return row.State == WorkState.Failed
            ? row
            : row with { State = WorkState.Scheduled, Due = due, Envelope = EnvelopeMembers.Of(row).Set("sentAs", row.Seq).ToJson() };
    }

    /// <summary>The member with the empty name is the key's metadata. Its time is that of the expiry, which waits for all reminders.</summary>
    private static DateTimeOffset? FindWake(IEnumerable<JsonProperty> members)
    {
        DateTimeOffset? expiry = null;
        List<DateTimeOffset?> times = [];
        foreach (var member in members)
        {
            var entry = member.Value;
            var due = (entry.TryGetProperty("next", out var next) ? next : entry.GetProperty("due")).GetDateTimeOffset();
            if (member.Name.Length > 0 || !entry.GetProperty("method").ValueEquals("$key"))
            {
                times.Add(due);
            }
            else if (entry.GetProperty("arguments").TryGetProperty("keepsActive", out var keepsActive) && keepsActive.GetBoolean())
            {
                return KeyWake.KeptActive;
            }
            else if (entry.GetProperty("arguments").TryGetProperty("changedAt", out _))
            {
                expiry = due;
            }
        }

        var wake = times.Min() ?? expiry;
        return wake < KeyWake.Earliest ? KeyWake.Earliest : wake;
    }

    private static byte[]? Write(IEnumerable<JsonProperty> members)
    {
        var json = new ArrayBufferWriter<byte>();
        foreach (var member in members)
        {
            json.Write(json.WrittenCount == 0 ? "{\""u8 : ",\""u8);
            json.Write(JsonMarshal.GetRawUtf8PropertyName(member));
            json.Write("\":"u8);
            json.Write(JsonMarshal.GetRawUtf8Value(member.Value));
        }

        return json.WrittenCount == 0 ? null : [.. json.WrittenSpan, (byte)'}'];
    }
}
