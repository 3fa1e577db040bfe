using System.Collections.Immutable;
using System.Text;

namespace Mesh.Inspection.Protocol;

/// <summary>A message between a client and a node, sent as one frame.</summary>
/// <remarks>
/// The client begins with <see cref="Hello"/>, and the node answers with <see cref="HelloAccepted"/> or
/// <see cref="HelloRefused"/>. Any number of requests follow, one at a time. A command is answered by zero or more
/// <see cref="CommandResponse"/> that are not final, followed by a final one or by <see cref="CommandFailed"/>.
/// </remarks>
public abstract record InspectionMessage
{
    private protected InspectionMessage()
    {
    }

    // The JSON reader rejects members that are null, but not elements of a list.
    internal virtual bool HasNullElement => false;
}

/// <summary>Opens a session; the client's first message.</summary>
/// <param name="MinVersion">The lowest protocol version that the client supports.</param>
/// <param name="MaxVersion">The highest one.</param>
/// <param name="Client">The client's name and version, for the node's log.</param>
/// <param name="Token">The user's token; null for none. <c>ToString</c> leaves it out.</param>
public sealed record Hello(int MinVersion, int MaxVersion, string Client, string? Token = null) : InspectionMessage
{
    /// <inheritdoc/>
    protected override bool PrintMembers(StringBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);

        builder.Append(System.Globalization.CultureInfo.InvariantCulture, $"MinVersion = {MinVersion}, MaxVersion = {MaxVersion}, Client = {Client}");
        return true;
    }
}

/// <summary>The node accepts the session.</summary>
/// <param name="Version">The protocol version of the session.</param>
/// <param name="NodeName">The node's stable name.</param>
public sealed record HelloAccepted(int Version, string NodeName) : InspectionMessage;

/// <summary>The node rejects the session and closes the connection.</summary>
/// <param name="Reason">The reason, for people.</param>
public sealed record HelloRefused(string Reason) : InspectionMessage;

/// <summary>Requests the palettes.</summary>
public sealed record PalettesRequest : InspectionMessage
{
    /// <summary>
    /// The one palette that the client needs; null for all. A node that has no such palette sends all, as do nodes up to 0.11.0.
    /// </summary>
    public string? Palette { get; init; }
}

/// <summary>Some or all of the palettes.</summary>
/// <param name="Items">The palettes of this frame.</param>
/// <param name="Final">Whether this is the last message with palettes.</param>
public sealed record Palettes(ImmutableArray<PaletteDescription> Items, bool Final) : InspectionMessage
{
    internal override bool HasNullElement => Items.Any(palette => palette is null
        || palette.Commands.Any(command => command is null
            || command.Arguments.Any(argument => argument is null
                || argument.Switches.Concat(argument.Hints).Any(word => word is null))));
}

/// <summary>Runs a command.</summary>
/// <param name="Palette">The palette's name.</param>
/// <param name="Command">The command's name.</param>
/// <param name="Arguments">The values from the user; the node adds the defaults.</param>
/// <param name="Json">Whether to answer in JSON.</param>
public sealed record CommandRequest(
    string Palette, string Command, ImmutableArray<ArgumentValue> Arguments, bool Json) : InspectionMessage
{
    internal override bool HasNullElement => Arguments.Any(argument => argument is null);
}

/// <summary>
/// A piece of the text of a file that the next <see cref="CommandRequest"/> names. Pieces are sent in order before the request,
/// and are not answered.
/// </summary>
/// <param name="Argument">The argument whose value is the file's name.</param>
/// <param name="Text">The next piece.</param>
public sealed record FileText(string Argument, string Text) : InspectionMessage
{
    /// <summary>Maximum total length of a command's files in characters: 16 Mi.</summary>
    public const int MaxChars = 16 << 20;

    /// <summary>Maximum length of a piece in characters; it fits into a frame however its JSON is escaped.</summary>
    public const int MaxPiece = 8_000;
}

/// <summary>Some or all of a command's output.</summary>
/// <param name="Parts">The output in order; only JSON documents if JSON was requested.</param>
/// <param name="Final">Whether the command has finished.</param>
public sealed record CommandResponse(ImmutableArray<OutputPart> Parts, bool Final) : InspectionMessage
{
    internal override bool HasNullElement => Parts.Any(part => part is null or { HasNullElement: true });
}

/// <summary>The command failed. Final.</summary>
/// <param name="Text">For people: what was wrong, and what was expected.</param>
public sealed record CommandFailed(string Text) : InspectionMessage;

/// <summary>
/// Requests the values of a kind, between commands. It is sent only to a node that has marked an argument with the kind: older
/// nodes do not know this message.
/// </summary>
/// <param name="Kind">The kind that the argument is marked with.</param>
/// <param name="Prefix">The prefix of the wanted values.</param>
public sealed record ValuesRequest(string Kind, string Prefix) : InspectionMessage
{
    /// <summary>The service that the command line names before; null for none.</summary>
    public string? Service { get; init; }
}

/// <summary>Values of the requested kind, limited to a useful number.</summary>
/// <param name="Items">Sorted; all start with the prefix.</param>
public sealed record Values(ImmutableArray<string> Items) : InspectionMessage
{
    internal override bool HasNullElement => Items.Any(item => item is null);
}

/// <summary>Cancels the running command, which still ends with its own final message. Has no effect when no command runs.</summary>
public sealed record Cancel : InspectionMessage;
