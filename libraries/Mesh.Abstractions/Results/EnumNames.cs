using System.Collections.Frozen;
using System.Text.Json;

namespace Mesh.Primitives;

/// <summary>The JSON names of outcomes, reasons and other enumeration values, for example <c>unknown-service</c>.</summary>
/// <remarks>They are part of the gateway's contract: renaming an enumeration member changes them.</remarks>
internal static class EnumNames
{
    /// <summary>
    /// Returns a value's name in kebab case: <c>none</c> for a reason with nothing to explain, <c>unknown</c> for a value
    /// without a name, such as one of a later version.
    /// </summary>
    /// <remarks>Allocates nothing: each recorded request looks up some names.</remarks>
    internal static string Of<TEnum>(TEnum value)
        where TEnum : struct, Enum => Known<TEnum>.Names.GetValueOrDefault(value, "unknown");

    /// <summary>Returns the value that has a name; null if there is none.</summary>
    internal static TEnum? Parse<TEnum>(string? name)
        where TEnum : struct, Enum => Known<TEnum>.Names.Where(known => known.Value == name).Select(known => (TEnum?)known.Key).FirstOrDefault();

    private static class Known<TEnum>
        where TEnum : struct, Enum
    {
        public static readonly FrozenDictionary<TEnum, string> Names = Enum.GetValues<TEnum>().Distinct()
            .ToFrozenDictionary(value => value, value => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString()));
    }
}
