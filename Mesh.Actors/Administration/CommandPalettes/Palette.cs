using System.Collections.Immutable;

namespace Mesh.Inspection;

/// <summary>Represents a palette: a named group of commands that this node offers to <c>pbm</c>.</summary>
/// <remarks>To add your own commands, call <c>services.AddSingleton(new Palette(...))</c>.</remarks>
/// <param name="Name">
/// The word that precedes the command on the command line. It consists of lowercase letters, digits and hyphens, and starts with a letter.
/// </param>
/// <param name="Description">One sentence of help text.</param>
/// <param name="Commands">The commands. A palette must have at least one command.</param>
public sealed record Palette(string Name, string Description, ImmutableArray<CommandDefinition> Commands)
{
    /// <summary>
    /// Gets the name of the command that runs when the user gives only the palette, as in <c>pbm uptime</c>. Null means no default.
    /// </summary>
    public string? Default { get; init; }

    /// <summary>Returns the description of this palette that clients download.</summary>
    public PaletteDescription Describe() => new(Name, Description, [.. Commands.Select(c => c.Describe())], Default);
}

/// <summary>Defines a <c>pbm</c> command and its handler.</summary>
/// <param name="Name">The name of the command. It consists of lowercase letters, digits and hyphens, and starts with a letter.</param>
/// <param name="Description">One sentence of help text.</param>
/// <param name="Arguments">
/// The arguments. List positional arguments in command-line order. The help shows the other arguments in the given order.
/// </param>
/// <param name="Handler">The delegate that runs the command.</param>
public sealed record CommandDefinition(
    string Name,
    string Description,
    ImmutableArray<ArgumentDefinition> Arguments,
    CommandHandler Handler)
{
    /// <summary>
    /// Gets a value that indicates whether the command runs until it is interrupted. Clients apply no default timeout to such a command.
    /// </summary>
    public bool Streams { get; init; }

    /// <summary>
    /// Gets the lowest role that may run the command. Use <see cref="PbmRole.Viewer"/> for commands that only read. All other commands are
    /// audited (see <c>mesh.audit</c>).
    /// </summary>
    public PbmRole Role { get; init; } = PbmRole.Operator;

    /// <summary>Whether the command reads the log. Its runs are not audited, because the audit entries would displace the lines it shows.</summary>
    internal bool ReadsLog { get; init; }

    /// <summary>Whether the client's default timeout starts again with each output.</summary>
    internal bool ReportsProgress { get; init; }

    /// <summary>Returns the description of this command that clients download.</summary>
    public CommandDescription Describe() =>
        new(Name, Description, Arguments, Streams) { Role = Role, ReportsProgress = ReportsProgress };
}

/// <summary>Runs a command and streams its output. Each element has a text form and a JSON form.</summary>
/// <remarks>
/// The node sends output as the handler produces it, and requests output only as fast as the client reads it. To fail with a message, throw
/// <see cref="CommandFailedException"/>. The client still receives the earlier output. Several sessions may run a handler at the same time.
/// A handler must observe <see cref="CommandContext.Cancellation"/> wherever it waits.
/// </remarks>
public delegate IAsyncEnumerable<Output> CommandHandler(CommandContext context);
