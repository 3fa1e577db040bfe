using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// A reminder that became a parked message to its key. Its last argument is the name under which it called other services:
/// <c>"$reminder":"reminder 5f…"</c>. So they recognize its calls when an operator retries it. No parameter has such a name, and builds
/// that don't know it ignore it.
/// </summary>
internal static class ParkedReminder
{
    private static ReadOnlySpan<byte> Start => "\"$reminder\":"u8;

    /// <summary>Returns the message. It has the reminder's id, which keeps the answers to its calls.</summary>
    public static OutgoingMessage ToMessage(in DurableKey key, string name, StoredReminder reminder)
    {
        var called = MailNames.CalledOf(name, reminder);
        var arguments = JsonMarshal.GetRawUtf8Value(reminder.Arguments);
        byte[] body =
        [
            .. arguments[..^1], // without its bracket
            .. reminder.Arguments.EnumerateObject().Any() ? ","u8 : default,
            .. Start,
            .. JsonSerializer.SerializeToUtf8Bytes(called),
            .. "}"u8,
        ];
        return new(key, reminder.Method, body)
        {
            Id = MailNames.IdOf(key, called, reminder),
            // The next mailbox turn parks it.
            Tries = new MessageTries(Math.Max(0, reminder.Tries - reminder.UnknownEnds), reminder.UnknownEnds).Stored,
        };
    }

    /// <summary>Returns the name that a message had as a reminder; null for any other message.</summary>
    /// <param name="arguments">The message's arguments.</param>
    public static string? CalledOf(ReadOnlySpan<byte> arguments)
    {
        var start = arguments.EndsWith("\"}"u8) ? arguments.LastIndexOf(Start) : -1;
        if (start < 0)
        {
            return null;
        }

        var last = arguments[(start + Start.Length)..^1];
        var reader = new Utf8JsonReader(last);
        return last[0] == '"' && reader.Read() && reader.BytesConsumed == last.Length ? reader.GetString() : null;
    }
}
