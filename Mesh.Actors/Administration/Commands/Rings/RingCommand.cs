using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Inspection;
using Mesh.Membership;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh ring</c>: who owns which part of a ring.</summary>
internal static class RingCommand
{
    public static CommandDefinition Definition { get; } = new(
        "ring",
        "Shows each node's share of a service's hash ring, its positions, and its health.",
        [
            ArgumentDefinition.Positional("service",
                "the name of the service (default: all services)") with { Mandatory = false, Kind = ValueKinds.Service },
        ],
        Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var state = context.Services.GetRequiredService<IMeshState>();
        return RingChoice.Of(state, context.Arguments.Value("service"))
            .SelectMany((alike, index) => OutputsOf(state, alike, isFirst: index == 0))
            .ToAsyncEnumerable();
    }

    // JSON has a ring for each service; text shows equal rings once.
    private static IEnumerable<Output> OutputsOf(IMeshState state, ImmutableArray<ServiceView> alike, bool isFirst)
    {
        RingDocument[] documents = [.. alike.Select(service => RingDocument.Of(state, service))];
        ImmutableArray<OutputPart> drawing = [.. RingText.Parts(documents, alike[0].Ring)];
        return documents.Select((document, index) => new Output(
            JsonSerializer.SerializeToNode(document, StateJson.RelaxedEscaping.RingDocument),
            index > 0 ? [] : isFirst ? drawing : [Output.LineOf(""), .. drawing]));
    }
}
