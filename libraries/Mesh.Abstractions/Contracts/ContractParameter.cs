using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>A parameter that calls carry; never a cancellation token.</summary>
/// <param name="Name">Its name in the JSON object of arguments.</param>
/// <param name="Type">Its type.</param>
/// <param name="Position">Its place among the method's parameters.</param>
/// <param name="IsRequired">Whether a call without it is refused.</param>
/// <param name="AllowsNull">Whether its value may be null.</param>
/// <param name="Default">Its value in a call without it.</param>
/// <param name="Json">How its values are read and written.</param>
internal sealed record ContractParameter(
    string Name, Type Type, int Position, bool IsRequired, bool AllowsNull, object? Default, JsonTypeInfo Json)
{
    /// <summary>The name, ready to be written.</summary>
    public JsonEncodedText EncodedName { get; } = JsonEncodedText.Encode(Name);

    /// <summary>The name in calls that have the format of the contract.</summary>
    public ReadOnlyMemory<byte> NameBytes { get; } = Encoding.UTF8.GetBytes(Name);

    /// <summary>Writes and reads its values in the contract's format; null if the contract has none.</summary>
    public FormattedValue? Formatted { get; init; }

    /// <summary>Whether an argument is the value that a call without it would get.</summary>
    /// <remarks>Structures are compared by their bits, because the application's <c>Equals</c> may not expect a default value.</remarks>
    public bool IsDefault(object? argument) =>
        !IsRequired && (argument is string text ? text == Default as string : RuntimeHelpers.Equals(argument, Default));
}
