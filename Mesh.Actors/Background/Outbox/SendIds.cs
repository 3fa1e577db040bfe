using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Gives the messages of one send their IDs in the inbox. Only a message ID makes a later send a duplicate.</summary>
/// <param name="messageId">The send's <see cref="SendOptions.MessageId"/>; null for none.</param>
/// <param name="retention">How long the inbox keeps a message ID.</param>
/// <param name="attempt">Collects the IDs that the next attempt of a running message needs; null if there is no such message.</param>
internal sealed class SendIds(string? messageId, TimeSpan retention, MessageSends? attempt)
{
    /// <summary>
    /// How long the inbox keeps a random ID. A send without a message ID gets a random ID, which must outlast only the retries before its
    /// deadline.
    /// </summary>
    private static readonly TimeSpan RandomIdRetention = TimeSpan.FromHours(1);

    public ChooseJobKey CreateJobKeys() => messageId is null ? JobKeys.Unique : JobKeys.FromMessageId(messageId);

    public InboxItem[] CreateItems(List<PendingMessage> recorded)
    {
        // No later send can repeat only some of the jobs under a random ID, so those jobs share one row of the inbox.
        var receivers = recorded.GroupBy(
            pending => pending.Call is { Kind: WorkKind.Job, HasChosenId: false } && messageId is null ? (DurableKey?)null : pending.Message.To);
        InboxItem[] items = [.. receivers.Select(CreateItem)];
        if (messageId is not null)
        {
            attempt?.Add(items.Select(item => item.Id));
        }

        return items;
    }

    private InboxItem CreateItem(IGrouping<DurableKey?, PendingMessage> receiver)
    {
        OutgoingMessage[] messages = [.. receiver.Select(pending => pending.Message)];
        if (messageId is null)
        {
            return new(Guid.NewGuid(), RandomIdRetention, messages);
        }

        // All names of a method count, so that a duplicate is still recognized after a rename.
        var methods = receiver.Select(pending => pending.Method?.Names.AsEnumerable() ?? [GetName(pending)]);
        var callers = receiver.Select(pending => pending.Call.Context?.Identity ?? Guid.Empty);
        return new(InboxItem.CreateId(receiver.Key!.Value, messageId), retention, messages) { Methods = InboxMethods.Format(methods, callers) };
    }

    private static string GetName(PendingMessage pending) =>
        pending.EventType is null ? pending.Call.Method : $"{pending.Call.Method}:{Uri.EscapeDataString(pending.EventType)}";
}
