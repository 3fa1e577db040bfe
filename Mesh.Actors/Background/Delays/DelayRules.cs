using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Converts a delayed message into a reminder of its receiver, and back into a message when it is due. Pure.</summary>
/// <remarks>The reminder keeps the message's stored method and arguments.</remarks>
internal static class DelayRules
{
    public const int MaxMessagesPerKey = 100;

    /// <summary>Each commit of a key writes all of its reminders, and they count toward the size of its state.</summary>
    public const int MaxBytesPerKey = 256 * 1024;

    private static readonly TimeSpan MinHold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxHold = TimeSpan.FromMinutes(1);

    /// <summary>Returns the name of the reminder. An application cannot choose a name that begins with <c>$</c>.</summary>
    public static string GetReminderName(Deferral deferral, WorkRow message) =>
        MessageCodec.DelayedReminderPrefix + (deferral.Name ?? FormattableString.Invariant($"${message.Id ?? Guid.Empty:N}-{message.Seq}"));

    /// <summary>Returns the name with which a cancellation finds a reminder, even if its message has no name.</summary>
    public static string GetName(string reminderName) => reminderName[MessageCodec.DelayedReminderPrefix.Length..];

    /// <summary>Creates the reminder. A time that had passed at the send becomes the time of the send.</summary>
    /// <exception cref="JsonException">The message is too deep for a reminder.</exception>
    public static StoredReminder ToReminder(WorkRow message, DateTimeOffset due, DateTimeOffset now)
    {
        var sentAt = now - (MessageIds.GetAge(message.Id, now) ?? TimeSpan.Zero);
        var dueAt = (due > sentAt ? due : sentAt).ToUnixTimeMilliseconds();
        var options = new JsonDocumentOptions { MaxDepth = StoredCall.MaxReminderDepth };
        var call = message.RawCall;
        var arguments = JsonElement.Parse(call.Arguments, options);
        return new(DateTimeOffset.FromUnixTimeMilliseconds(dueAt), call.Method, arguments) { Id = message.Id, SetIn = message.Seq };
    }

    /// <summary>Returns why a key has no space for a further delayed message; null if it has.</summary>
    public static string? FindLimitError(ReminderSet others, StoredReminder added)
    {
        var delayed = others.OnlyDelayedMessages().All.Values.Append(added).ToList();
        var bytes = delayed.Sum(reminder => JsonMarshal.GetRawUtf8Value(reminder.Arguments).Length);
        return delayed.Count > MaxMessagesPerKey || bytes > MaxBytesPerKey
            ? $"the key would have {delayed.Count} delayed messages with {bytes} bytes; the maximum is {MaxMessagesPerKey} messages with "
                + $"{MaxBytesPerKey} bytes. Use EnqueueAfter, which gives each message its own key, or give the messages a name, so that "
                + "they replace each other."
            : null;
    }

    /// <summary>Returns the message to run. Its ID has the due time, so that it runs before a later reminder after an outage.</summary>
    public static OutgoingMessage ToMessage(DurableKey key, StoredReminder reminder, StoredCall call, DateTimeOffset now)
    {
        // Release 1.7 also stores a job with a chosen ID as a reminder. Only its deferral marks that message as a job.
        var sentAt = reminder.Due < now ? reminder.Due : now;
        var deferral = call.Deferral is { Name: Deferral.JobName } job && !JobKeys.IsGenerated(key.Key) ? job with { Due = sentAt } : null;
        var dueTime = call.DueTime ?? (deferral is { IsImmediate: true } ? null : call.Deferral?.Due);
        var name = call.Deferral?.Name is { } own and not Deferral.JobName ? own : null;
        return (call with { Deferral = deferral, DueTime = dueTime, DelayName = name }).ToMessage(key) with { SentAt = sentAt };
    }

    /// <summary>Returns the job that a reminder holds, as the message that it was; null without a reminder.</summary>
    public static WorkRow? ToJob(DurableKey key, StoredReminder? reminder) => reminder is null ? null : RowCodec.DecodeReminder(key, reminder);

    /// <summary>Returns whether a replacement may have been committed before a due time.</summary>
    public static bool IsInTime(MessageName change, DateTimeOffset due, DateTimeOffset now) =>
        !(MessageIds.GetUnixMilliseconds(change.Id, now) > due.ToUnixTimeMilliseconds());

    /// <summary>Returns when to check again whether a due message must still wait for its cancellation. The pause doubles.</summary>
    public static DateTimeOffset GetNextCheck(DateTimeOffset due, DateTimeOffset now) =>
        now + TimeSpan.FromTicks(Math.Clamp((now - due).Ticks, MinHold.Ticks, MaxHold.Ticks));
}
