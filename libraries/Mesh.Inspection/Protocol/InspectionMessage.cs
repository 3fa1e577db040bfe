using System.Collections.Immutable;
using System.Text;

namespace Mesh.Inspection.Protocol;

/// <summary>Represents a message between a <c>pbm</c> client and a node. Each message is sent as one frame.</summary>
/// <remarks>
/// The client sends <see cref="Hello"/> first, and the node answers with <see cref="HelloAccepted"/> or <see cref="HelloRefused"/>. The
/// client can then send any number of requests, one at a time. The node answers a command with zero or more <see cref="CommandResponse"/>
/// messages that are not final, followed by a final response or by <see cref="CommandFailed"/>.
/// </remarks>
internal abstract record InspectionMessage
{
    private protected InspectionMessage()
    {
    }

    // The JSON reader rejects members that are null, but not elements of a list.
    internal virtual bool HasNullElement => false;
}

/// <summary>Opens a session. The client sends this message first.</summary>
/// <param name="MinVersion">The lowest protocol version that the client supports.</param>
/// <param name="MaxVersion">The highest protocol version that the client supports.</param>
/// <param name="Client">The client's name and version, for the node's log.</param>
/// <param name="Token">The user's token, or null. <c>ToString</c> omits the token.</param>
internal sealed record Hello(int MinVersion, int MaxVersion, string Client, string? Token = null) : InspectionMessage
{
    /// <inheritdoc/>
    protected override bool PrintMembers(StringBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);

        builder.Append(System.Globalization.CultureInfo.InvariantCulture, $"MinVersion = {MinVersion}, MaxVersion = {MaxVersion}, Client = {Client}");
        return true;
    }
}

/// <summary>Indicates that the node accepts the session.</summary>
/// <param name="Version">The protocol version of the session.</param>
/// <param name="NodeName">The name of the node.</param>
internal sealed record HelloAccepted(int Version, string NodeName) : InspectionMessage;

/// <summary>Indicates that the node rejects the session and closes the connection.</summary>
/// <param name="Reason">The reason to show to the user.</param>
internal sealed record HelloRefused(string Reason) : InspectionMessage
{
    /// <summary>
    /// Gets the ID of a secret that only the node's user can read, or null. With an ID, the connection stays open for a second
    /// <see cref="Hello"/>, whose token proves that the client has read the secret.
    /// </summary>
    public Guid? SecretId { get; init; }
}

/// <summary>Requests the node's palettes.</summary>
internal sealed record PalettesRequest : InspectionMessage
{
    /// <summary>
    /// Gets the name of the only palette that the client needs, or null for all palettes. A node sends all palettes if it has no palette
    /// with that name, or if its version is 0.11.0 or earlier.
    /// </summary>
    public string? Palette { get; init; }
}

/// <summary>Contains some or all of the node's palettes.</summary>
/// <param name="Items">The palettes in this frame.</param>
/// <param name="Final">Whether this is the last message with palettes.</param>
internal sealed record Palettes(ImmutableArray<PaletteDescription> Items, bool Final) : InspectionMessage
{
    internal override bool HasNullElement => Items.Any(palette => palette is null
        || palette.Commands.Any(command => command is null
            || command.Arguments.Any(argument => argument is null
                || argument.Switches.Concat(argument.Hints).Any(word => word is null))));
}

/// <summary>Requests that the node run a command.</summary>
/// <param name="Palette">The name of the palette.</param>
/// <param name="Command">The name of the command.</param>
/// <param name="Arguments">The values that the user entered. The node adds the defaults.</param>
/// <param name="Json">Whether the node returns JSON output.</param>
internal sealed record CommandRequest(
    string Palette, string Command, ImmutableArray<ArgumentValue> Arguments, bool Json) : InspectionMessage
{
    internal override bool HasNullElement => Arguments.Any(argument => argument is null);
}

/// <summary>
/// Contains a piece of a file that the next <see cref="CommandRequest"/> refers to. The client sends the pieces in order before the
/// request. The node does not answer them.
/// </summary>
/// <param name="Argument">The name of the argument whose value is the file name.</param>
/// <param name="Text">The next piece of the file's text.</param>
internal sealed record FileText(string Argument, string Text) : InspectionMessage
{
    /// <summary>The maximum total length of a command's files, in characters (16,777,216).</summary>
    public const int MaxChars = 16 << 20;

    /// <summary>
    /// The maximum length of a piece, in characters. A piece of this length fits into a frame even if JSON escapes every character.
    /// </summary>
    public const int MaxPiece = 8_000;
}

/// <summary>Contains some or all of a command's output.</summary>
/// <param name="Parts">The output, in order. If the client requested JSON, the parts contain only JSON documents.</param>
/// <param name="Final">Whether the command has finished.</param>
internal sealed record CommandResponse(ImmutableArray<OutputPart> Parts, bool Final) : InspectionMessage
{
    internal override bool HasNullElement => Parts.Any(part => part is null or { HasNullElement: true });
}

/// <summary>Indicates that the command failed. This is the command's final message.</summary>
/// <param name="Text">The error message to show to the user.</param>
internal sealed record CommandFailed(string Text) : InspectionMessage;

/// <summary>
/// Requests the possible values of an argument for tab completion. The client sends this message between commands, and only if the node has
/// marked an argument with that kind.
/// </summary>
/// <param name="Kind">The kind that the argument is marked with.</param>
/// <param name="Prefix">The prefix that the returned values must have.</param>
internal sealed record ValuesRequest(string Kind, string Prefix) : InspectionMessage
{
    /// <summary>Gets the service that appears earlier on the command line, or null if there is none.</summary>
    public string? Service { get; init; }
}

/// <summary>Contains a limited number of values of the requested kind.</summary>
/// <param name="Items">The sorted values, which all start with the prefix.</param>
internal sealed record Values(ImmutableArray<string> Items) : InspectionMessage
{
    internal override bool HasNullElement => Items.Any(item => item is null);
}

/// <summary>
/// Cancels the running command. The command still sends its own final message. This message has no effect if no command is running.
/// </summary>
internal sealed record Cancel : InspectionMessage;
