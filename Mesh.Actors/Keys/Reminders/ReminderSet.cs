using System.Collections.Immutable;

namespace Mesh.Keys;

/// <summary>The reminders of a key. Immutable. <see cref="ReminderColumn"/> has the stored format.</summary>
/// <param name="all">The reminders, in the ordinal order of their names.</param>
internal sealed class ReminderSet(ImmutableSortedDictionary<string, StoredReminder> all)
{
    public static ReminderSet Empty { get; } = new(ImmutableSortedDictionary.Create<string, StoredReminder>(StringComparer.Ordinal));

    /// <summary>All reminders, by name.</summary>
    public ImmutableSortedDictionary<string, StoredReminder> All => all;

    public bool IsEmpty => all.IsEmpty;

    /// <summary>When the next attempt of a reminder is due; null without reminders.</summary>
    public DateTimeOffset? NextDue => all.IsEmpty ? null : all.Values.Min(reminder => reminder.NextAttemptAt);

    /// <summary>Returns the reminders that are due, earliest first.</summary>
    public IEnumerable<(string Name, StoredReminder Reminder)> DueAt(DateTimeOffset now) => all
        .Where(entry => entry.Value.NextAttemptAt <= now)
        .OrderBy(entry => entry.Value.NextAttemptAt)
        .Select(entry => (entry.Key, entry.Value));

    /// <summary>Adds a reminder, or replaces the reminder with that name.</summary>
    public ReminderSet Set(string name, StoredReminder reminder) => new(all.SetItem(name, reminder));

    /// <summary>Removes a reminder; returns the same set if no reminder has that name.</summary>
    public ReminderSet Remove(string name) => all.Remove(name) is var rest && rest == all ? this : new(rest);

    /// <summary>Removes all reminders; returns the same set if there are none.</summary>
    public ReminderSet RemoveAll() => all.IsEmpty ? this : Empty;
}
