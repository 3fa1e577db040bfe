using System.Runtime.CompilerServices;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>log tail</c>: follows the node's log.</summary>
internal static class LogTailCommand
{
    public static CommandDefinition Definition { get; } = new(
        "tail",
        "Prints this node's new log lines until you press Ctrl+C.",
        LogFilterArguments.All,
        context => Run(context, context.Cancellation))
    { ReadsLog = true, Streams = true };

    private static async IAsyncEnumerable<Output> Run(
        CommandContext context, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var node = context.Services.GetRequiredService<IMeshState>().NodeName;
        var feed = new Feed<LogLine>(LogBuffer.MaxWaiting);
        using var following = context.Services.GetRequiredService<LogBuffer>()
            .Follow(LogFilterArguments.Read(context.Arguments), feed);
        await foreach (var output in feed.ReadAllAsync(line => LogLineOutput.Of(line, node), cancellation))
        {
            yield return output;
        }
    }
}
