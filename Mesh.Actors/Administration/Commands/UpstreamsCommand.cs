using System.Text.Json;
using Mesh.Inspection;
using Mesh.Upstreams;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh upstreams</c>: the HTTP services that requests are forwarded to, or the instances of one.</summary>
internal static class UpstreamsCommand
{
    public static CommandDefinition Definition { get; } = new(
        "upstreams",
        "Lists the upstreams (HTTP services that requests are forwarded to), or the instances of one upstream.",
        [
            ArgumentDefinition.Positional("upstream", "the name of the upstream (default: all upstreams)")
                with { Mandatory = false, Kind = ValueKinds.Upstream },
        ],
        Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var node = context.Services.GetRequiredService<IMeshState>().NodeName;
        var registry = context.Services.GetRequiredService<UpstreamRegistry>();
        if (context.Arguments.Value("upstream") is not { } name)
        {
            var all = UpstreamsDocument.Of(node, registry);
            return Output.Only(
                JsonSerializer.SerializeToNode(all, StateJson.RelaxedEscaping.UpstreamsDocument)!, UpstreamsText.Parts(all));
        }

        var one = UpstreamDocument.Of(node, registry, name) ?? throw new CommandFailedException(Unknown(name, registry));
        return Output.Only(JsonSerializer.SerializeToNode(one, StateJson.RelaxedEscaping.UpstreamDocument)!, UpstreamsText.Parts(one));
    }

    private static string Unknown(string name, UpstreamRegistry registry)
    {
        var names = registry.View.ByName.Keys.Order(StringComparer.Ordinal).ToArray();
        return names is []
            ? $"There is no upstream \"{name}\". No upstreams are registered."
            : $"There is no upstream \"{name}\". Available upstreams: "
                + $"{string.Join(", ", names.Take(20))}{(names.Length > 20 ? ", …" : "")}.";
    }
}
