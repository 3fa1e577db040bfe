using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Capabilities;
using Mesh.Storage;

namespace Mesh.MailDelivery;

/// <summary>Converts a reminder into a parked message (a dead letter) to its own key.</summary>
/// <remarks>
/// The message has an extra last argument with the reminder's call name: <c>"$reminder":"reminder 5f…"</c>. When an operator retries the
/// message, other services therefore recognize the calls that the reminder has already made. No parameter can have that name, and
/// versions that do not know the argument ignore it.
/// </remarks>
internal static class ParkedReminder
{
    private static ReadOnlySpan<byte> ArgumentPrefix => "\"$reminder\":"u8;

    /// <summary>Creates the message. It has the reminder's id, so the store keeps the replies to the reminder's calls.</summary>
    public static OutgoingMessage ToMessage(in DurableKey key, string name, StoredReminder reminder)
    {
        var callName = BackgroundCallIds.GetCallName(name, reminder);
        var arguments = JsonMarshal.GetRawUtf8Value(reminder.Arguments);
        byte[] body =
        [
            .. arguments[..^1], // without the closing brace
            .. reminder.Arguments.EnumerateObject().Any() ? ","u8 : default,
            .. ArgumentPrefix,
            .. JsonSerializer.SerializeToUtf8Bytes(callName),
            .. "}"u8,
        ];
        return new(key, reminder.Method, reminder.Error is null ? body : MessageError.Set(body, reminder.Error))
        {
            Id = BackgroundCallIds.GetOriginId(key, callName, reminder),
            // These attempts make the next mailbox turn park the message.
            Tries = new MessageTries(Math.Max(0, reminder.Tries - reminder.UnknownEnds), reminder.UnknownEnds).Stored,
        };
    }

    /// <summary>Returns the call name that a message had as a reminder; null for any other message.</summary>
    /// <param name="arguments">The message's arguments.</param>
    public static string? FindCallName(ReadOnlySpan<byte> arguments)
    {
        var start = arguments.EndsWith("\"}"u8) ? arguments.LastIndexOf(ArgumentPrefix) : -1;
        if (start < 0)
        {
            return null;
        }

        var value = arguments[(start + ArgumentPrefix.Length)..^1];
        var reader = new Utf8JsonReader(value);
        return value[0] == '"' && reader.Read() && reader.BytesConsumed == value.Length ? reader.GetString() : null;
    }
}
