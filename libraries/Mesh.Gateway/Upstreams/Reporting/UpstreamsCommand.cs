using System.Text.Json;
using Mesh.Administration;
using Mesh.Inspection;

namespace Mesh.Upstreams;

/// <summary><c>mesh upstreams</c>: the HTTP services that requests are forwarded to, or the instances of one.</summary>
internal sealed class UpstreamsCommand(UpstreamRegistry registry) : IModuleCommand
{
    public string Name => ModuleCommands.Upstreams.Name;

    public IEnumerable<string> GetValues(string kind) => kind == ValueKinds.Upstream ? registry.View.ByName.Keys : [];

    public IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var node = context.Services.GetRequiredService<IMeshState>().NodeName;
        if (context.Arguments.Value("upstream") is not { } name)
        {
            var all = UpstreamsDocument.Of(node, registry);
            return Output.Only(
                JsonSerializer.SerializeToNode(all, UpstreamJson.RelaxedEscaping.UpstreamsDocument)!, UpstreamsText.Parts(all));
        }

        var one = UpstreamDocument.Of(node, registry, name) ?? throw new CommandFailedException(Unknown(name));
        return Output.Only(JsonSerializer.SerializeToNode(one, UpstreamJson.RelaxedEscaping.UpstreamDocument)!, UpstreamsText.Parts(one));
    }

    private string Unknown(string name)
    {
        var names = registry.View.ByName.Keys.Order(StringComparer.Ordinal).ToArray();
        return names is []
            ? $"There is no upstream \"{name}\". No upstreams are registered."
            : $"There is no upstream \"{name}\". Available upstreams: "
                + $"{string.Join(", ", names.Take(20))}{(names.Length > 20 ? ", …" : "")}.";
    }
}
