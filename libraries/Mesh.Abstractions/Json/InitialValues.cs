using System.Collections;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>
/// The values of members that JSON omits. <see cref="JsonIgnoreCondition.WhenWritingDefault"/> omits the default of a member's type, and
/// the reader gets the member's initial value: <c>false</c> comes back as <c>true</c> if the member is initialized so.
/// </summary>
internal static class InitialValues
{
    private static readonly Func<object, object?, bool> Always = static (_, _) => true;

    /// <summary>Always serializes such a member if its initial value differs from the default, or can't be determined.</summary>
    /// <param name="type">The serializer's metadata of a type; not in use yet.</param>
    public static void Keep(JsonTypeInfo type)
    {
        var conditional = type.Kind == JsonTypeInfoKind.Object ? type.Properties.Where(member => IsConditional(type, member)).ToArray() : [];
        if (conditional.Length == 0)
        {
            return;
        }

        var initial = Create(type);
        foreach (var member in conditional.Where(member => member.IsRequired || initial is null || !IsDefault(member, initial)))
        {
            member.ShouldSerialize = Always;
        }
    }

    /// <summary>Whether JSON leaves a member out if it has the default of its type.</summary>
    public static bool MayBeLeftOut(JsonTypeInfo owner, JsonPropertyInfo member) =>
        IsConditional(owner, member) && member.ShouldSerialize != Always;

    /// <summary>Whether this build itself can write JSON without a member, because of a condition or of a resolver's predicate.</summary>
    public static bool CanBeOmitted(JsonTypeInfo owner, JsonPropertyInfo member)
    {
        if (!IsConditional(owner, member))
        {
            return member.ShouldSerialize is not null && ConditionOf(owner, member) is null;
        }

        var omitsOnlyNull = (ConditionOf(owner, member) ?? member.Options.DefaultIgnoreCondition) == JsonIgnoreCondition.WhenWritingNull;
        return MayBeLeftOut(owner, member) && (!omitsOnlyNull || DefaultOf(member.PropertyType) is null);
    }

    /// <summary>Creates an object as deserializing empty JSON would; null if its constructor rejects default arguments.</summary>
    public static object? Create(JsonTypeInfo type)
    {
        try
        {
            return type.CreateObject is { } create ? create()
                : type.ConstructorAttributeProvider is ConstructorInfo constructor
                    ? constructor.Invoke([.. constructor.GetParameters().Select(DefaultOf)])
                : null;
        }
        catch (Exception) // constructors may throw anything
        {
            return null;
        }
    }

    /// <summary>Returns what is wrong with a member if JSON adds to its initial value instead of replacing it; null for nothing.</summary>
    /// <param name="owner">The type that has the member.</param>
    /// <param name="member">The member.</param>
    public static string? FaultOfPopulated(JsonTypeInfo owner, JsonPropertyInfo member)
    {
        if ((member.ObjectCreationHandling ?? owner.PreferredPropertyObjectCreationHandling) != JsonObjectCreationHandling.Populate
            || Create(owner) is not { } initial || member.Get!(initial) is not { } value)
        {
            return null;
        }

        var type = owner.Options.GetTypeInfo(member.PropertyType);
        return type.Kind switch
        {
            JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary when !IsFixed(value) && ((IEnumerable)value).Cast<object?>().Any() =>
                "has initial elements, which would be added again each time the member is deserialized",
            JsonTypeInfoKind.Object
                when type.Properties.FirstOrDefault(part => IsConditional(type, part) && !IsDefault(part, value)) is { } part =>
                $"has an initial value in {part.Name}, which would return whenever the JSON omits that value",
            _ => null,
        };
    }

    /// <summary>Whether nothing can be added to a collection, so that JSON replaces it anyhow.</summary>
    private static bool IsFixed(object collection) =>
        collection is IList { IsFixedSize: true } or IList { IsReadOnly: true } or IDictionary { IsReadOnly: true };

    private static bool IsConditional(JsonTypeInfo owner, JsonPropertyInfo member) =>
        member.Get is not null && (ConditionOf(owner, member) ?? member.Options.DefaultIgnoreCondition)
            is JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull;

    /// <summary>The attribute of a type also applies to its inherited members, but not to its derived types.</summary>
    private static JsonIgnoreCondition? ConditionOf(JsonTypeInfo owner, JsonPropertyInfo member) =>
        member.AttributeProvider?.GetCustomAttributes(typeof(JsonIgnoreAttribute), inherit: true) is [JsonIgnoreAttribute ignore, ..]
            ? ignore.Condition
            : owner.Type.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)?.Condition;

    private static bool IsDefault(JsonPropertyInfo member, object owner)
    {
        try
        {
            return Equals(member.Get!(owner), DefaultOf(member.PropertyType));
        }
        catch (Exception) // getters may throw anything
        {
            return false;
        }
    }

    private static object? DefaultOf(ParameterInfo parameter) =>
        parameter.HasDefaultValue ? parameter.DefaultValue ?? DefaultOf(parameter.ParameterType)
        : DefaultOf(parameter.ParameterType);

    /// <summary>The value of a type without one; <see cref="Activator"/> would run a structure's constructor.</summary>
    private static object? DefaultOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? Array.CreateInstance(type, 1).GetValue(0) : null;
}
