using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.Gateway.Documentation;

/// <summary>The position of a value in the JSON of calls, as far as that changes its schema.</summary>
/// <param name="Annotated">Its nullability annotation; null if that isn't known.</param>
/// <param name="IsInput">Whether callers send it, as opposed to receiving it.</param>
/// <param name="Numbers">How numbers are written there, if an attribute says so.</param>
internal readonly record struct SchemaPlace(NullabilityInfo? Annotated, bool IsInput = false, JsonNumberHandling? Numbers = null)
{
    /// <summary>Whether the source allows null there, beside the values of the type.</summary>
    internal bool HasNull => Annotated is { Type.IsValueType: false } known
        && (IsInput ? known.WriteState : known.ReadState) == NullabilityState.Nullable;

    /// <summary>Returns the place of the elements of a list, or of the values of a dictionary.</summary>
    internal SchemaPlace OfElements(JsonTypeInfo collection) => this with
    {
        Annotated = Annotated?.ElementType
            ?? (Annotated?.GenericTypeArguments is [.., var last] && last.Type == collection.ElementType ? last : null),
    };
}
