using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>Recognizes the exceptions with which deserialization reports a value that does not fit its type.</summary>
internal static class InvalidValue
{
    /// <summary>The serializer passes on the exceptions of constructors, setters and converters that validate a value.</summary>
    public static bool Caused(Exception exception) =>
        exception is JsonException or NotSupportedException or ArgumentException or FormatException or OverflowException
        && !LackOfMemory.Caused(exception);
}
