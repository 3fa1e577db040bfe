using Mesh.Inspection;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary><c>state show</c>: all that is stored of one key.</summary>
internal static class StateShowCommand
{
    private const int MostMessages = 1_000;

    public static CommandDefinition Definition { get; } = new(
        "show",
        "Shows the stored state, collections, reminders and unprocessed messages of a key.",
        [
            StoreAccess.Service("the name of the service"),
            ArgumentDefinition.Positional("key", "the key to show"),
            ArgumentDefinition.Switch("count", $"the maximum number of messages to show, from 1 to {MostMessages}", "20", "-n", "--count"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var key = new DurableKey(context.Arguments.Required("service"), context.Arguments.Required("key"));
        var count = context.Arguments.ParseCount(MostMessages);
        var view = await context.UseStoreAsync(store => StoredKeyView.ReadAsync(store, key, count, context.Cancellation));
        yield return StoredKeyOutput.Of(view ?? throw new CommandFailedException($"Nothing is stored for {key}."));
    }
}
