using Mesh.Configuration;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh certs</c>: the certificates of every node, and when they expire.</summary>
internal static class CertsCommand
{
    public static CommandDefinition Definition { get; } = new(
        "certs",
        "Shows each node's certificates, the authorities that it trusts, and their expiration dates. Queries all nodes.",
        [],
        Run)
    { Role = PbmRole.Viewer };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var answers = await context.Services.GetRequiredService<INodeQueryClient>()
            .AskAllAsync(NodeQueryKinds.Certificates, Nothing.Instance, context.Cancellation);
        var now = context.Services.GetRequiredService<TimeProvider>().GetUtcNow();
        yield return CertsText.Of(answers, now, context.Services.GetRequiredService<TlsOptions>().WarnBefore);
    }
}
