using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Fields that are <c>readonly</c> and have <c>[JsonInclude]</c>. The serializer writes them, and would silently not read them.</summary>
internal static class ReadOnlyFields
{
    /// <summary>Lets the serializer set them.</summary>
    /// <param name="type">The serializer's metadata of a type; not in use yet.</param>
    public static void Restore(JsonTypeInfo type)
    {
        foreach (var member in type.Kind == JsonTypeInfoKind.Object ? type.Properties : [])
        {
            if (member is { Get: not null, Set: null, AssociatedParameter: null, AttributeProvider: FieldInfo { IsInitOnly: true } field }
                && field.IsDefined(typeof(JsonIncludeAttribute)))
            {
                member.Set = field.SetValue;
            }
        }
    }
}
