using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Lists the parts of a type that the serializer writes and reads back.</summary>
internal static class StoredTypes
{
    /// <summary>Returns a type and every type that its values can contain, each once. The content of a converter is unknown.</summary>
    public static IEnumerable<JsonTypeInfo> GetAll(JsonTypeInfo root)
    {
        root = JsonMembers.TypeOf(root.Options, root.Type);
        var seen = new HashSet<Type> { root.Type };
        var pending = new Queue<JsonTypeInfo>([root]);
        while (pending.TryDequeue(out var type))
        {
            yield return type;

            var parts = GetMembers(type).Where(member => member.CustomConverter is null).Select(member => member.PropertyType)
                .Concat(GetDerived(type))
                .Append(type.ElementType)
                .OfType<Type>();
            foreach (var part in parts.Select(part => JsonMembers.TypeOf(root.Options, part)).Where(part => seen.Add(part.Type)))
            {
                pending.Enqueue(part);
            }
        }
    }

    /// <summary>Returns the members of an object, without those that are computed or ignored.</summary>
    public static IEnumerable<JsonPropertyInfo> GetMembers(JsonTypeInfo type) =>
        type.Properties.Where(member => member is { Get: not null, IsExtensionData: false } && JsonMembers.IsRead(member));

    private static IEnumerable<Type> GetDerived(JsonTypeInfo type) =>
        type.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? [];
}
