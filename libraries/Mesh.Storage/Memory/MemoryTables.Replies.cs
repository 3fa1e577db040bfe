using System.Collections.Immutable;

namespace Mesh.Storage.Memory;

/// <content>Replies, and how long they are kept.</content>
internal sealed partial record MemoryTables
{
    private ImmutableDictionary<Guid, KeptReply> Replies { get; init; } = ImmutableDictionary<Guid, KeptReply>.Empty;

    /// <summary>Those that are kept for as long as their origin exists.</summary>
    private ImmutableDictionary<Guid, StoredReply> Answers { get; init; } = ImmutableDictionary<Guid, StoredReply>.Empty;

    /// <summary>Reminders that make calls, by id.</summary>
    private ImmutableDictionary<Guid, (DurableKey Key, string Mark)> Reminders { get; init; } =
        ImmutableDictionary<Guid, (DurableKey, string)>.Empty;

    /// <summary>The period in which replies are stored now.</summary>
    public long Period { get; private init; }

    /// <inheritdoc cref="IStateDatabase.FindReplyAsync"/>
    public StoredReply? FindReply(Guid id) => Replies.GetValueOrDefault(id)?.Reply ?? Answers.GetValueOrDefault(id);

    /// <inheritdoc cref="IStateDatabase.NoteReminderAsync"/>
    public MemoryTables NoteReminder(Guid id, DurableKey key, string mark) => this with { Reminders = Reminders.SetItem(id, (key, mark)) };

    /// <summary>Removes what the databases would remove; see <see cref="IStateDatabase.RemoveOldRepliesAsync"/>.</summary>
    public MemoryTables RemoveOldReplies(long? passed)
    {
        var period = passed == Period ? Period + 1 : Period;
        var tables = this with
        {
            Period = period,
            Replies = Replies.RemoveRange(Replies.Where(reply => reply.Value.Period < period - 1).Select(reply => reply.Key)),
            Reminders = Reminders.RemoveRange(
                Reminders.Where(one => !IsThere(one.Value) && !IsMessage(one.Value.Key, one.Key)).Select(one => one.Key)),
        };
        return tables with
        {
            Answers = Answers.RemoveRange(Answers.Where(answer => !tables.IsThere(answer.Value.Origin!.Value)).Select(answer => answer.Key))
        };
    }

    private MemoryTables Keep(StoredReply reply, Safeguards safeguards) => this with
    {
        Replies = Replies.SetItem(reply.Id, new KeptReply(reply, Period)),
        Answers = reply.Origin is not null && safeguards.IsOn(Safeguard.KeepRepliesForMessages)
            ? Answers.SetItem(reply.Id, reply)
            : Answers,
    };

    private bool IsThere(CallOrigin origin) => origin.Message is { } seq
        ? Messages.Find(seq)?.Message.Name == new MessageName(seq, origin.Id)
        : Reminders.ContainsKey(origin.Id!.Value);

    private bool IsThere((DurableKey Key, string Mark) reminder) =>
        Read(reminder.Key)?.Stored.Reminders is { } json
        && System.Text.Encoding.UTF8.GetString(json).Contains(reminder.Mark, StringComparison.Ordinal);

    /// <summary>Whether a reminder became a message.</summary>
    private bool IsMessage(DurableKey key, Guid id) => Messages.OfKey(key).Any(item => item.Message.Id == id);

    private sealed record KeptReply(StoredReply Reply, long Period);
}
