using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh explain</c>: where a request would go now, and why the key's background work has not happened.</summary>
internal static class ExplainCommand
{
    /// <summary>The route is most needed during an outage, so the command waits only this long for the store.</summary>
    private static readonly TimeSpan WorkTimeout = TimeSpan.FromSeconds(5);

    public static CommandDefinition Definition { get; } = new(
        "explain",
        "Shows which node would receive a request for a key, and why the key's background work has not happened.",
        [
            ArgumentDefinition.Positional("service", "the name of the service") with { Kind = ValueKinds.Service },
            ArgumentDefinition.Positional("key", "the key of the request"),
        ],
        RunAsync)
    { Role = PbmRole.Viewer };

    private static async IAsyncEnumerable<Output> RunAsync(CommandContext context)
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
        var node = JsonSerializer.SerializeToNode(document, StateJson.RelaxedEscaping.RouteDocument)!;
        if (explanation.Obstacle is { } obstacle)
        {
            node["problem"] = obstacle;
        }

        var reasons = await ExplainWorkAsync(context, new(service, key));
        if (reasons.Count > 0)
        {
            node["work"] = new JsonArray([.. reasons.Select(CreateDocument)]);
        }

        yield return new(node, [.. ExplanationText.Parts(explanation, state.NodeName, agreement), .. reasons.SelectMany(Format)]);
    }

    private static async Task<List<WorkReason>> ExplainWorkAsync(CommandContext context, DurableKey key)
    {
        if (context.Services.GetService<WorkExplainer>() is not { } explainer)
        {
            return [];
        }

        try
        {
            return await explainer.ExplainAsync(key, context.Cancellation)
                .WaitAsync(WorkTimeout, context.Services.GetRequiredService<TimeProvider>(), context.Cancellation);
        }
        catch (Exception exception) when (exception is MeshException or TimeoutException)
        {
            return [new("unknown", "Failed to read the key's background work from the store.", "pbm cluster status")];
        }
    }

    private static JsonObject CreateDocument(WorkReason reason) => new()
    {
        ["state"] = reason.State,
        ["text"] = reason.Text,
        ["commands"] = new JsonArray([.. reason.Commands.Select(command => JsonValue.Create(command))]),
    };

    /// <summary>A command stays on one line, so that it can be copied.</summary>
    private static IEnumerable<OutputPart> Format(WorkReason reason) =>
    [
        Output.LineOf(""),
        .. LabelledText.Parts(char.ToUpperInvariant(reason.State[0]) + reason.State[1..], reason.Text),
        .. reason.Commands.Select(command => Output.LineOf($"          $ {command}")),
    ];
}
