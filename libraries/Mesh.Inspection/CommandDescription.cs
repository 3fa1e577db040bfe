using System.Collections.Immutable;

namespace Mesh.Inspection;

/// <summary>A command, as the client downloads it.</summary>
/// <param name="Name">The word that calls it; lower-case letters, digits and hyphens, starting with a letter.</param>
/// <param name="Description">The help text: one sentence.</param>
/// <param name="Arguments">Positional arguments in their order; the others in the order of the help.</param>
/// <param name="Streams">Whether it runs until it is interrupted; such a command has no default time limit.</param>
public sealed record CommandDescription(
    string Name,
    string Description,
    ImmutableArray<ArgumentDefinition> Arguments,
    bool Streams = false)
{
    /// <summary>The role that it requires; null if the node is older than roles, and requires none.</summary>
    public PbmRole? Role { get; init; }
}

/// <summary>A named group of commands, as the client downloads it.</summary>
/// <param name="Name">The word before the command; lower-case letters, digits and hyphens, starting with a letter.</param>
/// <param name="Description">The help text: one sentence.</param>
/// <param name="Commands">At least one.</param>
/// <param name="Default">The command that runs when only the palette is named, as in <c>pbm uptime</c>; null for none.</param>
public sealed record PaletteDescription(
    string Name,
    string Description,
    ImmutableArray<CommandDescription> Commands,
    string? Default = null)
{
    /// <summary>The words that call a command of this palette.</summary>
    public string PathOf(CommandDescription command) => command.Name == Default ? Name : $"{Name} {command.Name}";
}
