using System.Text.Json.Nodes;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary><c>state retry</c>: lets parked messages be tried again.</summary>
internal static class StateRetryCommand
{
    public static CommandDefinition Definition { get; } = new(
        "retry",
        "Retries one parked message, or all parked messages of a service. Each message gets as many attempts as a new message.",
        [
            ArgumentDefinition.Positional("what", "a message number or a service name") with { Kind = ValueKinds.Service },
            .. ParkedArguments.Filters,
            ArgumentDefinition.Switch(CommandPacer.Argument, "retry at most this many messages per second", null, "--rate"),
        ],
        context => Run(context).ExplainFailuresAsync())
    { ReportsProgress = true };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var what = context.Arguments.Required("what");
        return WorkIds.ParseNumber(what) is { } number
            ? RetryOneAsync(context, number)
            : ParkedArguments.ChangeAllAsync(context, BackgroundAction.Retry, what, onlyCounts: false, result => Describe(result.Changed));
    }

    private static async IAsyncEnumerable<Output> RetryOneAsync(CommandContext context, long number)
    {
        if (ParkedArguments.HasFilter(context.Arguments) || context.Arguments.Has(CommandPacer.Argument))
        {
            throw new CommandFailedException(
                "--key, --prefix, --method and --rate need the name of a service instead of a message number.");
        }

        var (_, filter) = await ParkedArguments.FindAsync(context, number);
        yield return await ParkedArguments.TryChangeAsync(context, BackgroundAction.Retry, filter)
            ? Describe(1)
            : throw new CommandFailedException($"There is no parked message {number}.");
    }

    private static Output Describe(long count) => new(
        new JsonObject { ["retried"] = count },
        [Output.LineOf($"{CommandProgress.FormatCount(count, "message")} will be retried within seconds.")]);
}
