namespace Mesh.Keys;

/// <summary>Watches the reminders of a key that is kept active, because the search for due work skips such a key. Thread-safe.</summary>
internal interface IReminderWatch
{
    /// <summary>Starts a mailbox turn if a reminder is due. Returns false if the key has to be loaded first.</summary>
    bool TryRunDueReminders();
}
