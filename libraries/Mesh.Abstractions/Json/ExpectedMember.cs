using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>What the absence of a member from JSON says about the writer.</summary>
internal enum MemberNeed
{
    /// <summary>This build never writes the member, or never reads it.</summary>
    None,

    /// <summary>This build also writes JSON without the member, so its absence says nothing.</summary>
    MayBeOmitted,

    /// <summary>This build always writes the member, and the member has a default value.</summary>
    Optional,

    /// <summary>The member can't have a meaningful value unless the JSON has one.</summary>
    Required,
}

/// <summary>A property or a parameter of this build.</summary>
/// <param name="Name">The name in JSON.</param>
/// <param name="Type">Null if the member has its own converter, or is not read.</param>
/// <param name="Need">Whether JSON is expected to have the member.</param>
internal sealed record ExpectedMember(string Name, JsonTypeInfo? Type, MemberNeed Need)
{
    public static ExpectedMember From(JsonTypeInfo owner, JsonPropertyInfo property)
    {
        // Computed and ignored properties are not read. Properties without a getter, such as former names, are not written.
        if (!JsonMembers.IsRead(property) || property.IsExtensionData)
        {
            return new(property.Name, Type: null, MemberNeed.None);
        }

        var type = property.CustomConverter is null ? JsonMembers.TypeOf(property.Options, property.PropertyType) : null;
        return new(property.Name, type, property.Get is null ? MemberNeed.None : GetNeed(owner, property));
    }

    /// <summary>Whether this member, or a member inside it, can read the value, or a member inside the value.</summary>
    public bool CouldHold(JsonElement value) => value.ValueKind != JsonValueKind.Null
        && (CouldHold(value, visited: [])
            || (value.ValueKind == JsonValueKind.Object && value.EnumerateObject().Any(part => !part.Name.StartsWith('$') && CouldHold(part.Value))));

    private static MemberNeed GetNeed(JsonTypeInfo owner, JsonPropertyInfo property)
    {
        if (property.IsRequired)
        {
            return MemberNeed.Required;
        }

        if (InitialValues.CanBeOmitted(owner, property))
        {
            return MemberNeed.MayBeOmitted;
        }

        return property.AssociatedParameter is { HasDefaultValue: false, IsNullable: false } ? MemberNeed.Required : MemberNeed.Optional;
    }

    private static bool CanRead(JsonElement value, JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.None && !JsonMembers.IsKnown(value, type))
        {
            return false;
        }

        try
        {
            value.Deserialize(type);
            return true;
        }
        catch (Exception exception) when (!LackOfMemory.Caused(exception)) // converters and constructors may throw anything
        {
            return false;
        }
    }

    private bool CouldHold(JsonElement value, HashSet<Type> visited)
    {
        if (Type is null)
        {
            return true;
        }

        if (!visited.Add(Type.Type))
        {
            return false;
        }

        if (CanRead(value, Type))
        {
            return true;
        }

        var derived = Type.PolymorphismOptions?.DerivedTypes.Select(type => Type.Options.GetTypeInfo(type.DerivedType)) ?? [];
        return derived.Prepend(Type).SelectMany(type => type.Properties, From)
            .Any(part => part.Need != MemberNeed.None && part.CouldHold(value, visited));
    }
}
