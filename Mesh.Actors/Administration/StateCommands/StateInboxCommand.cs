using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary><c>state inbox</c>: the message IDs by which the store drops duplicates.</summary>
internal static class StateInboxCommand
{
    public static CommandDefinition Definition { get; } = new(
        "inbox",
        "Counts the message IDs in the inbox, or shows whether a key has received a message ID.",
        [
            StoreAccess.Service("the receiving service") with { Mandatory = false },
            ArgumentDefinition.Positional("key", "the receiving key") with { Mandatory = false },
            ArgumentDefinition.Positional("id", "the MessageId of the send") with { Mandatory = false },
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var (service, key, id) = (context.Arguments.Value("service"), context.Arguments.Value("key"), context.Arguments.Value("id"));
        if (service is null)
        {
            yield return Describe(await context.UseStoreAsync(store => store.Inbox.SummarizeAsync()));
            yield break;
        }

        if (key is null || id is null)
        {
            throw new CommandFailedException("Cannot look up an ID without its receiver. Give SERVICE, KEY and ID, or no arguments.");
        }

        var receiver = new DurableKey(service, key);
        yield return Describe(receiver, await context.UseStoreAsync(store => store.Inbox.FindAsync(InboxItem.CreateId(receiver, id))));
    }

    private static Output Describe(InboxSummary summary)
    {
        var isLowerBound = summary.Count == IInboxTable.MaxCounted;
        var text = summary.FirstExpiry is { } first
            ? $"Message IDs in the inbox: {(isLowerBound ? "at least " : "")}{summary.Count}. "
                + $"The first ID expires at {StoredKeyOutput.TimeOf(first)} UTC."
            : "The inbox is empty.";
        return new(
            new JsonObject { ["count"] = summary.Count, ["isLowerBound"] = isLowerBound, ["firstExpiresAt"] = summary.FirstExpiry },
            [Output.LineOf(text)]);
    }

    private static Output Describe(DurableKey receiver, InboxRow? row)
    {
        var text = row is null
            ? $"The inbox does not have this ID for {receiver}. The ID was never sent to that key, or has expired."
            : $"The inbox has this ID for {receiver} until {StoredKeyOutput.TimeOf(row.Expires)} UTC. Duplicates dropped: {row.Repeats}. "
                + $"Methods and callers: {row.Methods ?? "not recorded"}.";
        return new(
            new JsonObject { ["isKnown"] = row is not null, ["expiresAt"] = row?.Expires, ["duplicates"] = row?.Repeats, ["methods"] = row?.Methods },
            [Output.LineOf(text)]);
    }
}
