namespace Mesh.Background;

/// <summary>Orders the ready messages of a key and its due reminder: the earlier of the two runs first. Pure.</summary>
/// <remarks>
/// Messages cannot starve a reminder, because no further message can be sent before a time that has passed. A reminder can be set for
/// such a time, so the number of reminders in a row is limited. Messages from release 1.5.0 or earlier have no time, and alternate with
/// reminders.
/// </remarks>
internal static class MailOrder
{
    public const int MaxRemindersInRow = 100;

    /// <summary>Returns how many messages from the start of a batch run before a reminder. Messages never overtake each other.</summary>
    /// <param name="batch">The ready messages.</param>
    /// <param name="due">When the reminder became due.</param>
    /// <param name="now">The current time.</param>
    /// <param name="remindersInRow">How many reminders have run since the messages last had their turn.</param>
    public static int CountBefore(IReadOnlyList<WorkRow> batch, DateTimeOffset due, DateTimeOffset now, int remindersInRow)
    {
        if (remindersInRow >= MaxRemindersInRow)
        {
            return batch.Count;
        }

        var dueAt = due.ToUnixTimeMilliseconds();
        var sentAt = batch.Select(message => message.FindQueueTime(now)?.ToUnixTimeMilliseconds()).ToList();
        var earlier = sentAt.FindLastIndex(time => time < dueAt) + 1;
        if (earlier > 0 || remindersInRow == 0)
        {
            return earlier;
        }

        // Reminders alternate with messages of the same millisecond, and with messages that have no time.
        return sentAt.TakeWhile(time => time is null || time == dueAt).Count();
    }
}
