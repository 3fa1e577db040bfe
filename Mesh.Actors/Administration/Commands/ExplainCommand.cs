using System.Text.Json;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh explain</c>: where a request would go now, and why.</summary>
internal static class ExplainCommand
{
    public static CommandDefinition Definition { get; } = new(
        "explain",
        "Shows which node would receive a request for a key, and why.",
        [
            ArgumentDefinition.Positional("service", "the name of the service") with { Kind = ValueKinds.Service },
            ArgumentDefinition.Positional("key", "the key of the request"),
        ],
        Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var state = context.Services.GetRequiredService<IMeshState>();
        var service = context.Arguments.Required("service");
        var key = context.Arguments.Required("key");
        if (RequestKey.FaultOf(key) is { } fault)
        {
            throw new CommandFailedException(fault);
        }

        var explanation = state.Explain(service, key) ?? throw new CommandFailedException(ServiceNames.Unknown(service, state));
        var document = RouteDocument.Of(state, explanation);
        var agreement = RingAgreementText.Of(
            document.RingDigest, explanation.PreferenceList.Select(one => one.Node), document.Digests);
        return Output.Only(
            JsonSerializer.SerializeToNode(document, StateJson.RelaxedEscaping.RouteDocument)!,
            ExplanationText.Parts(explanation, state.NodeName, agreement));
    }
}
