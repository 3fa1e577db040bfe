using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>
/// Creates the request ids under which messages and reminders run. Every attempt has the same id, so a nested call that has already
/// changed another service gets its stored reply.
/// </summary>
internal static class BackgroundCallIds
{
    /// <summary>Returns the request id of a message. A parked reminder keeps the name that it had as a reminder.</summary>
    /// <remarks>A failure handler has its own id, so that its calls do not get the stored replies of the failed method.</remarks>
    public static string CreateForMessage(WorkRow message, bool isForHandler = false)
    {
        var name = message.ReminderCallName
            ?? (message.Id is { } id ? $"message {id:N}" : string.Create(CultureInfo.InvariantCulture, $"message {message.Seq}"));
        var origin = new CallOrigin(message.Seq, message.Id).ToString();
        return ParsedRequestId.FormatBackgroundCall(isForHandler ? $"failed {name}" : name, origin);
    }

    /// <summary>
    /// Returns the request id of a reminder. If the service makes calls, first registers the reminder in the store, so that the replies to
    /// those calls are kept for as long as the reminder exists.
    /// </summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public static async Task<string> CreateForReminderAsync(
        StateStore store, TimeProvider clock, DurableKey key, string name, StoredReminder reminder, bool makesCalls)
    {
        var callName = GetCallName(name, reminder);
        if (!makesCalls)
        {
            return ParsedRequestId.FormatBackgroundCall(callName, origin: null);
        }

        var originId = GetOriginId(key, callName, reminder);
        var marker = reminder.Id?.ToString() ?? JsonSerializer.Serialize(reminder.Due, ContractJson.Options);
        using var deadline = new StoreDeadline(clock, BackgroundTimeouts.Load, default);
        await store.NoteReminderAsync(originId, key, marker, deadline.Token).ConfigureAwait(false);
        return ParsedRequestId.FormatBackgroundCall(callName, new CallOrigin(null, originId).ToString());
    }

    /// <summary>Returns a reminder's unique name. A reminder without an id is identified by its name, due time and version.</summary>
    public static string GetCallName(string name, StoredReminder reminder) =>
        reminder.Id is { } id ? $"reminder {id:N}" : $"reminder {name} {reminder.Due:O} {reminder.SetIn}";

    /// <summary>Returns the id under which the replies to a reminder's calls are kept.</summary>
    public static Guid GetOriginId(in DurableKey key, string callName, StoredReminder reminder) =>
        reminder.Id ?? new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{key.Service}\0{callName}\0{key.Key}")).AsSpan(0, 16));
}
