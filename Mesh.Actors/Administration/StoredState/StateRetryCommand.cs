using System.Globalization;
using System.Text.Json.Nodes;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary><c>state retry</c>: lets parked messages be tried again.</summary>
internal static class StateRetryCommand
{
    public static CommandDefinition Definition { get; } = new(
        "retry",
        "Retries one parked message, or all parked messages of a service. Each message gets as many attempts as a new message.",
        [ArgumentDefinition.Positional("what", "a message number or a service name") with { Kind = ValueKinds.Service }],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var what = context.Arguments.Required("what");
        var number = NumberOf(what);
        var count = await context.AskStoreAsync(store => store.RetryAsync(number is null ? what : null, number));
        yield return count > 0
            ? new(
                new JsonObject { ["retried"] = count },
                [Output.LineOf(string.Create(CultureInfo.InvariantCulture,
                    $"{count:N0} {(count == 1 ? "message" : "messages")} will be retried within seconds."))])
            : throw new CommandFailedException(number is null ? $"No message to {what} is parked." : $"There is no parked message {what}.");
    }

    /// <summary>Reads a message's number; null if it is none. Names of services begin with a letter.</summary>
    internal static long? NumberOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
