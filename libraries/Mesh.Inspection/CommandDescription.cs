using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Mesh.Inspection;

/// <summary>Describes a command in the form that the client downloads.</summary>
/// <param name="Name">The name of the command. It consists of lowercase letters, digits and hyphens, and starts with a letter.</param>
/// <param name="Description">One sentence of help text.</param>
/// <param name="Arguments">
/// The arguments. List positional arguments in command-line order. The help shows the other arguments in the given order.
/// </param>
/// <param name="Streams">Whether the command runs until it is interrupted. Such a command has no default timeout.</param>
public sealed record CommandDescription(
    string Name,
    string Description,
    ImmutableArray<ArgumentDefinition> Arguments,
    bool Streams = false)
{
    /// <summary>Gets the role that the command requires, or null if the node's version does not support roles.</summary>
    public PbmRole? Role { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the command responds regularly while it works. The default timeout then applies to the time
    /// between two responses, regardless of <see cref="Streams"/>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ReportsProgress { get; init; }
}

/// <summary>Describes a palette, which is a named group of commands, in the form that the client downloads.</summary>
/// <param name="Name">
/// The word that precedes the command on the command line. It consists of lowercase letters, digits and hyphens, and starts with a letter.
/// </param>
/// <param name="Description">One sentence of help text.</param>
/// <param name="Commands">The commands. A palette must have at least one command.</param>
/// <param name="Default">
/// The name of the command that runs when the user gives only the palette, as in <c>pbm uptime</c>. Null means no default.
/// </param>
public sealed record PaletteDescription(
    string Name,
    string Description,
    ImmutableArray<CommandDescription> Commands,
    string? Default = null)
{
    /// <summary>Returns the words that the user types to run a command of this palette.</summary>
    public string PathOf(CommandDescription command) => command.Name == Default ? Name : $"{Name} {command.Name}";
}
