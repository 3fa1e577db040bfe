using Mesh.Inspection;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary><c>state show</c>: all that is stored of one key.</summary>
internal static class StateShowCommand
{
    private const int MostMessages = 1_000;

    public static CommandDefinition Definition { get; } = new(
        "show",
        "Shows the stored state, reminders and unprocessed messages of a key.",
        [
            StoreAccess.Service("the name of the service"),
            ArgumentDefinition.Positional("key", "the key to show"),
            ArgumentDefinition.Switch("count", $"the maximum number of messages to show, from 1 to {MostMessages}", "20", "-n", "--count"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var key = new DurableKey(context.Arguments.Required("service"), context.Arguments.Required("key"));
        var count = context.Arguments.CountOf(MostMessages);
        var (stored, messages) = ((StoredState?)null, new List<MessageItem>());
        await foreach (var item in context.ReadStoreAsync(key.Service, key.Key, count + 1, context.Cancellation))
        {
            if (item is KeyItem row)
            {
                stored = row.Stored;
            }
            else if (item is MessageItem message)
            {
                messages.Add(message);
            }
        }

        yield return stored is null && messages.Count == 0
            ? throw new CommandFailedException($"Nothing is stored for {key}.")
            : StoredKeyOutput.Of(key, stored ?? StoredState.None, [.. messages.Take(count)], hasMore: messages.Count > count);
    }
}
