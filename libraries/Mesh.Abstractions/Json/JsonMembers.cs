using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Maps JSON that another build may have written to this build's types.</summary>
internal static class JsonMembers
{
    /// <summary>Whether a type comes with .NET.</summary>
    public static bool IsOfFramework(Type type) =>
        type.Assembly == typeof(object).Assembly || type.Assembly.GetName().Name!.StartsWith("System.", StringComparison.Ordinal);

    /// <summary>Returns the serializer's metadata of a declared type; for a nullable type, that of the underlying one.</summary>
    /// <param name="json">The serializer's options.</param>
    /// <param name="declared">The declared type.</param>
    public static JsonTypeInfo TypeOf(JsonSerializerOptions json, Type declared)
    {
        while (WithoutNull(declared) is { } value)
        {
            declared = value;
        }

        return json.GetTypeInfo(declared);
    }

    /// <summary>
    /// Returns the underlying type of a nullable value type, such as <c>int?</c>, or of an F# option; null for any other type.
    /// </summary>
    public static Type? WithoutNull(Type declared) => Nullable.GetUnderlyingType(declared)
        ?? (declared is { IsGenericType: true, Namespace: "Microsoft.FSharp.Core", Name: "FSharpOption`1" or "FSharpValueOption`1" }
            ? declared.GenericTypeArguments[0]
            : null);

    /// <summary>Whether JSON has the structure that a type expects: an object with members, a list, or a dictionary.</summary>
    public static bool IsKnown(JsonElement json, JsonTypeInfo type) => (json.ValueKind, type.Kind)
        is (JsonValueKind.Object, JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary)
        or (JsonValueKind.Array, JsonTypeInfoKind.Enumerable);

    /// <summary>
    /// Returns the derived type that JSON names; the declared one if it names none, or one that this build does not have.
    /// </summary>
    public static JsonTypeInfo OwnTypeOf(JsonElement json, JsonTypeInfo declared) =>
        declared is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: { } options }
        && json.TryGetProperty(options.TypeDiscriminatorPropertyName, out var kind)
        && options.DerivedTypes.FirstOrDefault(one => IsNamed(kind, one)) is { DerivedType: { } derived }
            ? declared.Options.GetTypeInfo(derived)
            : declared;

    /// <summary>Finds a member of an object; null if this build's type does not have it.</summary>
    /// <param name="type">The object's own type.</param>
    /// <param name="member">The member.</param>
    /// <param name="next">The index to try first: most members come in declaration order.</param>
    public static JsonPropertyInfo? Find(JsonTypeInfo type, JsonProperty member, ref int next)
    {
        var all = type.Properties;
        if (next < all.Count && member.NameEquals(all[next].Name))
        {
            return all[next++];
        }

        for (var i = 0; i < all.Count; i++)
        {
            if (all[i].Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase))
            {
                next = i + 1;
                return all[i];
            }
        }

        return null;
    }

    /// <summary>Whether a JSON member is the discriminator of a type that this build has.</summary>
    public static bool NamesType(JsonProperty member, JsonTypeInfo declared) => declared.PolymorphismOptions is { } options
        && member.NameEquals(options.TypeDiscriminatorPropertyName) && options.DerivedTypes.Any(one => IsNamed(member.Value, one));

    /// <summary>Whether a member is deserialized; others are computed.</summary>
    public static bool IsRead(JsonPropertyInfo member) =>
        member.Set is not null || member.AssociatedParameter is not null
        || member.ObjectCreationHandling == JsonObjectCreationHandling.Populate;

    /// <summary>Whether a type keeps unknown members itself, as extension data.</summary>
    public static bool KeepsOthers(JsonTypeInfo type) => type.Properties.Any(member => member.IsExtensionData);

    private static bool IsNamed(JsonElement kind, JsonDerivedType type) => kind.ValueKind switch
    {
        JsonValueKind.String => type.TypeDiscriminator is string name && kind.ValueEquals(name),
        JsonValueKind.Number => type.TypeDiscriminator is int number && kind.TryGetInt32(out var found) && found == number,
        _ => false,
    };
}
