using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Mesh.Inspection;

/// <summary>Describes one argument of a command; the client parses, completes and explains the argument by it.</summary>
/// <param name="Name">Its name in handlers and help; lower-case letters, digits and hyphens, starting with a letter.</param>
/// <param name="Description">The help text: one sentence, or a part of one.</param>
/// <param name="Switches">The switches that introduce the value (<c>-d</c>, <c>--depth</c>); empty for a positional argument.</param>
/// <param name="Mandatory">Whether the command requires it.</param>
/// <param name="AllowMultiple">Whether it may be given more than once; of the positional arguments, only the last may be.</param>
/// <param name="Hints">Values that completion offers; others are allowed.</param>
/// <param name="Default">The value of an absent argument; null leaves it absent.</param>
/// <param name="IsFile">Whether the value is the name of a local file, whose text the client sends along.</param>
/// <param name="Flag">Whether it is a switch without a value.</param>
public sealed record ArgumentDefinition(
    string Name,
    string Description,
    ImmutableArray<string> Switches,
    bool Mandatory,
    bool AllowMultiple,
    ImmutableArray<string> Hints,
    string? Default = null,
    bool IsFile = false,
    bool Flag = false)
{
    /// <summary>The value of a flag that was given.</summary>
    public const string Given = "true";

    /// <summary>
    /// What the value names, one of <see cref="ValueKinds"/>, so that the client can complete it; null if the node cannot list such values.
    /// </summary>
    public string? Kind { get; init; }

    /// <summary>
    /// Whether <c>@FILE</c> and <c>-</c> stand for the text of a local file and of the standard input, which the client sends along. The
    /// command gets the text as the value.
    /// </summary>
    public bool AcceptsFile { get; init; }

    /// <summary>
    /// Whether the file, which then needs <see cref="IsFile"/>, may have any length: the client sends it in parts of whole lines, and the command
    /// runs once for each.
    /// </summary>
    public bool IsLines { get; init; }

    /// <summary>Whether the value is user data, of which logs contain only the length.</summary>
    [JsonIgnore]
    public bool IsPayload { get; init; }

    /// <summary>Whether the value is identified by its position instead of a switch.</summary>
    public bool IsPositional => Switches.IsEmpty;

    /// <summary>Its name in help and error messages: <c>-d</c>, or <c>SERVICE</c> for a positional argument.</summary>
    public string Label => IsPositional ? Name.ToUpperInvariant() : Switches[0];

    /// <summary>Whether a value of an argument with <see cref="AcceptsFile"/> names a text, and is none itself.</summary>
    public static bool IsFileReference(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return value == "-" || value.StartsWith('@');
    }

    /// <summary>Creates a mandatory positional argument.</summary>
    public static ArgumentDefinition Positional(string name, string description) =>
        new(name, description, [], Mandatory: true, AllowMultiple: false, Hints: []);

    /// <summary>Creates an optional argument with a switch.</summary>
    /// <param name="name">Its name in handlers and help.</param>
    /// <param name="description">The help text.</param>
    /// <param name="defaultValue">The value of an absent argument; null leaves it absent.</param>
    /// <param name="switches">One or more, each with its leading hyphens.</param>
    public static ArgumentDefinition Switch(
        string name, string description, string? defaultValue, params ImmutableArray<string> switches) =>
        new(name, description, switches, Mandatory: false, AllowMultiple: false, Hints: [], defaultValue);

    /// <summary>Creates a flag: a switch without a value.</summary>
    public static ArgumentDefinition FlagOf(string name, string description, params ImmutableArray<string> switches) =>
        Switch(name, description, null, switches) with { Flag = true };
}
