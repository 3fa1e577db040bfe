using Mesh.Inspection;
using Mesh.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Runs a <c>pbm</c> command for one of the <see cref="NodeModules"/>.</summary>
internal interface IModuleCommand
{
    /// <summary>The name of the command in <see cref="ModuleCommands"/>.</summary>
    string Name { get; }

    /// <inheritdoc cref="CommandHandler"/>
    IAsyncEnumerable<Output> Run(CommandContext context);

    /// <summary>Returns the values that complete an argument of one of the <see cref="ValueKinds"/>; none for an unknown kind.</summary>
    IEnumerable<string> GetValues(string kind);
}

/// <summary>The commands that modules run. Every node lists these commands, so that a node without the module can say what is missing.</summary>
internal static class ModuleCommands
{
    public static CommandDefinition Upstreams { get; } = new(
        "upstreams",
        "Lists the upstreams (HTTP services that requests are forwarded to), or the instances of one upstream.",
        [
            ArgumentDefinition.Positional("upstream", "the name of the upstream (default: all upstreams)")
                with { Mandatory = false, Kind = ValueKinds.Upstream },
        ],
        context => Find(context.Services, "upstreams")?.Run(context) ?? throw new CommandFailedException(
            "Cannot list upstreams: this node has no gateway. Connect pbm to Mesh.Node, or to an application that calls MapMesh."))
    { Role = PbmRole.Viewer };

    /// <summary>Returns the commands that the node's modules have added.</summary>
    public static IEnumerable<IModuleCommand> GetAdded(IServiceProvider services) =>
        services.GetService<NodeModules>()?.GetAll<IModuleCommand>() ?? [];

    private static IModuleCommand? Find(IServiceProvider services, string name) => GetAdded(services).FirstOrDefault(command => command.Name == name);
}
