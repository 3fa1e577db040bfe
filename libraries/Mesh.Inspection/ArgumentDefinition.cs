using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Mesh.Inspection;

/// <summary>Describes one argument of a command. The client uses the description for parsing, tab completion and help.</summary>
/// <param name="Name">
/// The name that handlers and the help use. It consists of lowercase letters, digits and hyphens, and starts with a letter.
/// </param>
/// <param name="Description">The help text, as one sentence or phrase.</param>
/// <param name="Switches">
/// The switches that precede the value, such as <c>-d</c> and <c>--depth</c>. Empty for a positional argument.
/// </param>
/// <param name="Mandatory">Whether the argument is required.</param>
/// <param name="AllowMultiple">Whether the argument can be repeated. Among positional arguments, only the last can be repeated.</param>
/// <param name="Hints">The values that tab completion suggests. Other values are also allowed.</param>
/// <param name="Default">The value to use when the argument is omitted, or null for no default.</param>
/// <param name="IsFile">Whether the value is the name of a local file. The client sends the text of that file with the command.</param>
/// <param name="Flag">Whether the argument is a switch without a value.</param>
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
    /// <summary>The value that a flag has when the user specifies it.</summary>
    public const string Given = "true";

    /// <summary>
    /// Gets the kind of value, one of <see cref="ValueKinds"/>, which the client uses for tab completion. Null means that the node cannot
    /// list the possible values.
    /// </summary>
    public string? Kind { get; init; }

    /// <summary>Gets the name of an argument that must be given if this optional argument is omitted. Null means that none is.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Alternative { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the argument accepts <c>@FILE</c> for a local file and <c>-</c> for standard input. The client
    /// sends the text, and the command receives that text as the value.
    /// </summary>
    public bool AcceptsFile { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the file may have any length. The client sends such a file in parts that consist of whole lines,
    /// and the command runs once for each part. This setting requires <see cref="IsFile"/>.
    /// </summary>
    public bool IsLines { get; init; }

    /// <summary>Gets a value that indicates whether the value is user data. Logs contain only the length of user data.</summary>
    [JsonIgnore]
    public bool IsPayload { get; init; }

    /// <summary>Gets a value that indicates whether the argument is identified by its position instead of a switch.</summary>
    public bool IsPositional => Switches.IsEmpty;

    /// <summary>
    /// Gets the argument's name in help and error messages, such as <c>-d</c>, or <c>SERVICE</c> for a positional argument.
    /// </summary>
    public string Label => IsPositional ? Name.ToUpperInvariant() : Switches[0];

    /// <summary>Determines whether a value refers to a file or to standard input. See <see cref="AcceptsFile"/>.</summary>
    public static bool IsFileReference(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return value == "-" || value.StartsWith('@');
    }

    /// <summary>Creates a mandatory positional argument.</summary>
    public static ArgumentDefinition Positional(string name, string description) =>
        new(name, description, [], Mandatory: true, AllowMultiple: false, Hints: []);

    /// <summary>Creates an optional argument with a switch.</summary>
    /// <param name="name">The name that handlers and the help use.</param>
    /// <param name="description">The help text.</param>
    /// <param name="defaultValue">The value to use when the argument is omitted, or null for no default.</param>
    /// <param name="switches">One or more switches, each with its leading hyphens.</param>
    public static ArgumentDefinition Switch(
        string name, string description, string? defaultValue, params ImmutableArray<string> switches) =>
        new(name, description, switches, Mandatory: false, AllowMultiple: false, Hints: [], defaultValue);

    /// <summary>Creates a flag, which is a switch without a value.</summary>
    public static ArgumentDefinition FlagOf(string name, string description, params ImmutableArray<string> switches) =>
        Switch(name, description, null, switches) with { Flag = true };
}
