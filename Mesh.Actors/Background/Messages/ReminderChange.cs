using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Keys;

namespace Mesh.Background;

/// <summary>An operator's change of reminders of one key: the arguments of <see cref="KeyCalls.ChangeReminders"/>. Pure.</summary>
/// <param name="Deletes">Whether the reminders are deleted. Otherwise they become due.</param>
/// <param name="Reminders">
/// The names of the reminders, each with the <see cref="BackgroundCallIds.GetCallName"/> that the operator has seen. The change leaves a
/// later reminder with the same name alone, so it can be repeated.
/// </param>
internal sealed record ReminderChange(
    [property: JsonPropertyName("deletes"), JsonRequired] bool Deletes,
    [property: JsonPropertyName("reminders")] Dictionary<string, string> Reminders)
{
    /// <summary>Returns null if the payload is invalid.</summary>
    public static ReminderChange? Parse(ReadOnlySpan<byte> payload)
    {
        try
        {
            var change = JsonSerializer.Deserialize<ReminderChange>(payload[KeyCalls.ChangeReminders.Length..]);
            return change?.Reminders is null ? null : change;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns whether Mesh has set a reminder for itself, such as the wake of a workflow. Operators cannot change those.</summary>
    public static bool IsProtected(StoredReminder reminder) => WorkRow.IsSystemMethod(ReminderCodec.GetMethod(reminder.Method));

    public byte[] ToPayload() => [.. KeyCalls.ChangeReminders.Span, .. JsonSerializer.SerializeToUtf8Bytes(this)];

    /// <summary>Returns the reminders after the change, and the number of reminders that have changed.</summary>
    public (ReminderSet After, int Count) Apply(ReminderSet reminders, DateTimeOffset now)
    {
        var count = 0;
        foreach (var (name, callName) in Reminders)
        {
            if (!reminders.All.TryGetValue(name, out var reminder) || IsProtected(reminder)
                || BackgroundCallIds.GetCallName(name, reminder) != callName)
            {
                continue;
            }

            if (Deletes)
            {
                reminders = reminders.Remove(name);
                count++;
            }
            else if (reminder.NextAttemptAt > now)
            {
                // The due time stays, because it identifies the occurrence, and the later occurrences follow from it.
                reminders = reminders.Set(name, reminder with { Next = now });
                count++;
            }
        }

        return (reminders, count);
    }
}
