using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh doubt</c>: who suspects whom. Each node has its own opinion, so all are asked.</summary>
internal static class SuspicionsCommand
{
    public static CommandDefinition Definition { get; } = new(
        "doubt",
        "Shows which nodes suspect which other nodes of having failed. Queries all nodes.",
        [],
        Run)
    { Role = PbmRole.Viewer };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var queryClient = context.Services.GetRequiredService<INodeQueryClient>();
        yield return SuspicionMatrix.Of(
            await queryClient.AskAllAsync(NodeQueryKinds.Opinions, Nothing.Instance, context.Cancellation));
    }
}
