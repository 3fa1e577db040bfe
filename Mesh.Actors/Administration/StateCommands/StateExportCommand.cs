using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state export</c>: what a store holds as lines of JSON.</summary>
internal static class StateExportCommand
{
    public static CommandDefinition Definition { get; } = new(
        "export",
        "Prints a consistent snapshot of a key, a service or the whole store as JSON lines. "
        + "Redirect the output to a file for \"state import\".",
        [
            StoreAccess.Service("export only this service") with { Mandatory = false },
            ArgumentDefinition.Positional("key", "export only this key") with { Mandatory = false },
        ],
        Run)
    { Streams = true };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var counts = default(ItemCounts);
        await foreach (var item in context.ReadStoreAsync(
            context.Arguments.Value("service"), context.Arguments.Value("key"), long.MaxValue, includesEntries: true, context.Cancellation))
        {
            counts = counts.Add(item);
            yield return LineOf(StateLine.Of(item));
        }

        // A mistyped name must not pass for a backup.
        if (counts == default && context.Arguments.Value("service") is { } service
            && context.Services.GetRequiredService<IMeshState>().View.Services is var offered && !offered.ContainsKey(service))
        {
            throw new CommandFailedException(
                $"Nothing was exported: no data is stored for \"{TerminalText.Escape(service)}\", and no member offers that service. "
                + $"Available services: {string.Join(", ", offered.Keys.Order(StringComparer.Ordinal))}.");
        }

        yield return LineOf(StateLine.End(counts));
    }

    /// <summary>The same with and without <c>--json</c>.</summary>
    private static Output LineOf(string json) => new(null, [new OutputPart { Json = json }]);
}
