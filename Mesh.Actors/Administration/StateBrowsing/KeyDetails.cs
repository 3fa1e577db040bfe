using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>What is stored for one key, as text of bounded size. Times are in UTC.</summary>
internal sealed record KeyDetails
{
    public required long Version { get; init; }

    /// <summary>The state as JSON; null if the key has none.</summary>
    public required string? State { get; init; }

    public required bool IsStateShortened { get; init; }

    public required ImmutableArray<(string Name, long Count)> Collections { get; init; }

    /// <summary>The reminders that are due first.</summary>
    public required ImmutableArray<ReminderSummary> Reminders { get; init; }

    public required int ReminderCount { get; init; }

    /// <summary>The stored JSON of reminders that a later version has written; otherwise null.</summary>
    public required string? UnreadableReminders { get; init; }

    /// <summary>The oldest messages.</summary>
    public required ImmutableArray<MessageSummary> Messages { get; init; }

    public required bool HasMoreMessages { get; init; }

    /// <summary>The subscriptions, separated by commas; null if there is none.</summary>
    public required string? Subscriptions { get; init; }

    /// <summary>The time of the last change; null unless the service's keys expire.</summary>
    public required string? ChangedAt { get; init; }

    public required bool KeepsActive { get; init; }

    public static KeyDetails Create(StoredKeyView view)
    {
        var (state, isShortened) = view.Stored.State is { } json ? Excerpts.FromDocument(json) : default;
        var column = StoredKeyOutput.TryParseReminders(view.Stored);
        var metadata = column?.Metadata ?? KeyMetadata.None;
        var reminders = column?.Reminders.All.OrderBy(reminder => reminder.Value.Due).ToArray() ?? [];
        return new()
        {
            Version = view.Stored.Version,
            State = state,
            IsStateShortened = isShortened,
            Collections = [.. view.Collections.Select(collection => (collection.Name, collection.Count))],
            Reminders = [.. reminders.Take(StateBrowser.PageSize).Select(reminder => Summarize(reminder.Key, reminder.Value))],
            ReminderCount = reminders.Length,
            UnreadableReminders = column is null ? Excerpts.FromValue(view.Stored.Reminders) : null,
            Messages = [.. view.Messages.Select(Summarize)],
            HasMoreMessages = view.HasMoreMessages,
            Subscriptions = metadata.Subscriptions.IsEmpty ? null : Excerpts.FromText(string.Join(", ", metadata.Subscriptions.Names)),
            ChangedAt = metadata.Expiry is { } expiry ? StoredKeyOutput.TimeOf(expiry.ChangedAt) : null,
            KeepsActive = metadata.KeepsActive,
        };
    }

    private static ReminderSummary Summarize(string name, StoredReminder reminder)
    {
        var call = reminder.ParseCall() ?? new(reminder.Method, StoredKeyOutput.GetArguments(reminder));
        var schedule = call.Schedule is null ? null : Excerpts.FromValue(call.Schedule);
        return new(Excerpts.FromText(name), StoredKeyOutput.TimeOf(reminder.Due), schedule, Describe(call), reminder.Tries);
    }

    private static MessageSummary Summarize(WorkRow message)
    {
        var retryAt = message.Due is { } due ? StoredKeyOutput.TimeOf(due) : null;
        return new(message.Seq, Describe(message.DisplayedCall), message.Tries.All, message.State == WorkState.Failed, retryAt);
    }

    private static string Describe(StoredCall call) => $"{Excerpts.FromText(call.Method)} {Excerpts.FromValue(call.Arguments)}";
}

/// <summary>A reminder. The schedule is JSON, or null if the reminder does not repeat.</summary>
internal sealed record ReminderSummary(string Name, string Due, string? Schedule, string Call, int Tries);

/// <summary>A message that has not taken effect. It is postponed if it has a time for a retry, and waiting unless it is parked.</summary>
internal sealed record MessageSummary(long Number, string Call, int Tries, bool IsParked, string? RetryAt);
