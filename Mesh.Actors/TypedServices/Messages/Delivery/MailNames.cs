using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// The names under which messages and reminders call other services: the same for each attempt, so that a call that has changed something
/// there gets its stored reply.
/// </summary>
internal static class MailNames
{
    /// <summary>Returns the name of a message. One that was a reminder keeps the name that it had.</summary>
    public static string Of(NodeStore store, StoredMessage message) => CallingRequest.NameOf(
        ParkedReminder.CalledOf(message.Body)
            ?? (message.Id is { } id ? $"message {id:N}" : string.Create(CultureInfo.InvariantCulture, $"message {message.Seq}")),
        store.Store.Older.AreThere ? null : new CallOrigin(message.Seq, message.Id).ToString());

    /// <summary>
    /// Returns the name of a reminder. If its method makes calls, first records its key, so that their replies can be kept.
    /// </summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public static async Task<string> OfAsync(NodeStore store, DurableKey key, string name, StoredReminder reminder, bool makesCalls)
    {
        var called = CalledOf(name, reminder);
        if (!makesCalls || store.Store.Older.AreThere)
        {
            return CallingRequest.NameOf(called, origin: null);
        }

        var id = IdOf(key, called, reminder);
        var mark = reminder.Id?.ToString() ?? JsonSerializer.Serialize(reminder.Due, ContractJson.Options);
        using var deadline = new StoreDeadline(store.Clock, MailRules.LoadTime, default);
        await store.Store.NoteReminderAsync(id, key, mark, deadline.Token).ConfigureAwait(false);
        return CallingRequest.NameOf(called, new CallOrigin(null, id).ToString());
    }

    /// <summary>Returns a reminder's unique name: from its id or, without one, from its name, due time and version.</summary>
    public static string CalledOf(string name, StoredReminder reminder) =>
        reminder.Id is { } id ? $"reminder {id:N}" : $"reminder {name} {reminder.Due:O} {reminder.SetIn}";

    /// <summary>Returns the id under which the replies to a reminder's calls are kept.</summary>
    public static Guid IdOf(in DurableKey key, string called, StoredReminder reminder) =>
        reminder.Id ?? new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{key.Service}\0{called}\0{key.Key}")).AsSpan(0, 16));
}
