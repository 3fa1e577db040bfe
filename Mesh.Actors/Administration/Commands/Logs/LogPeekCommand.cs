using System.Globalization;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>log peek</c>: the latest log lines that the node keeps in memory.</summary>
internal static class LogPeekCommand
{
    private const int MaxCount = 100_000;

    public static CommandDefinition Definition { get; } = new(
        "peek",
        "Shows the latest log lines that this node keeps in memory, oldest first.",
        [ArgumentDefinition.Switch("count", "the maximum number of lines", "50", "-n"), .. LogFilterArguments.All],
        Run)
    { ReadsLog = true };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var count = CountOf(context.Arguments.Required("count"));
        var filter = LogFilterArguments.Read(context.Arguments);
        var node = context.Services.GetRequiredService<IMeshState>().NodeName;
        return context.Services.GetRequiredService<LogBuffer>()
            .Last(count, filter)
            .Select(line => LogLineOutput.Of(line, node))
            .ToAsyncEnumerable();
    }

    private static int CountOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count is >= 1 and <= MaxCount
            ? count
            : throw new CommandFailedException($"-n is \"{text}\"; it must be a whole number from 1 to {MaxCount}.");
}
