using System.Runtime.InteropServices;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Converts a reminder into a parked message (a dead letter) to its own key.</summary>
/// <remarks>
/// The message keeps the reminder's call name. When an operator retries the message, other services therefore recognize the calls that the
/// reminder has already made.
/// </remarks>
internal static class ParkedReminder
{
    /// <summary>Creates the message. It has the reminder's id, so the store keeps the replies to the reminder's calls.</summary>
    public static OutgoingMessage ToMessage(in DurableKey key, string name, StoredReminder reminder)
    {
        var callName = BackgroundCallIds.GetCallName(name, reminder);
        var call = reminder.ParseCall() ?? new(reminder.Method, JsonMarshal.GetRawUtf8Value(reminder.Arguments).ToArray());
        var error = reminder.Error is null ? null : WorkRow.WriteError(reminder.Error);
        return (call with { ReminderCallName = callName }).ToMessage(key) with
        {
            Id = BackgroundCallIds.GetOriginId(key, callName, reminder),
            Earlier = new(Math.Max(0, reminder.Tries - reminder.UnknownEnds), reminder.UnknownEnds, error), // the next turn parks it
        };
    }
}
