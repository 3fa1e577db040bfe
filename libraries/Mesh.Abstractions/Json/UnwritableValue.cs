using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>
/// Finds the value that can't be written as JSON, after the serializer has rejected an object. The serializer's own messages name neither
/// member nor remedy.
/// </summary>
internal static class UnwritableValue
{
    private const int DefaultDepth = 64; // that of the serializer

    /// <summary>Whether an exception may be the serializer's. Others belong to Mesh, or to code that it runs.</summary>
    public static bool Caused(Exception fault) =>
        fault is JsonException or NotSupportedException or ArgumentException or InvalidOperationException;

    /// <summary>Returns a sentence with the value's place and the remedy.</summary>
    /// <param name="what">What the object is, for example "the result".</param>
    /// <param name="value">The object.</param>
    /// <param name="type">Its type.</param>
    /// <param name="fault">What was thrown.</param>
    public static string Describe(string what, object? value, JsonTypeInfo type, Exception fault)
    {
        try
        {
            return Find(new(what, "", type.NumberHandling), value, type, []) ?? (IsTooDeep(fault) ? Deep() : Unknown());
        }
        catch (Exception) // members may throw anything
        {
            return Unknown();
        }

        string Deep() =>
            $"{what} exceeds the maximum JSON depth of {DepthOf(type.Options)} levels. Raise MaxDepth with mesh.ConfigureJson, or keep the "
            + "objects in a flat list in which each object has the id of its parent.";

        string Unknown() =>
            $"{what} cannot be written as JSON: {fault.GetType().Name}: {fault.ReadMessage().Split(" Path:")[0]} Exclude the member with "
            + "[JsonIgnore], or register a converter for its type with mesh.ConfigureJson.";
    }

    /// <summary>
    /// Whether the serializer has hit its depth limit. It reports that as a cycle, and recommends a setting that Mesh can't use.
    /// </summary>
    private static bool IsTooDeep(Exception fault) =>
        fault is JsonException && fault.ReadMessage().Contains("object cycle", StringComparison.Ordinal);

    private static int DepthOf(JsonSerializerOptions options) => options.MaxDepth > 0 ? options.MaxDepth : DefaultDepth;

    private static string? Find(Place at, object? value, JsonTypeInfo declared, List<object> owners)
    {
        if (value is null || owners.Count > DepthOf(declared.Options))
        {
            return null;
        }

        if (value is double or float)
        {
            return !double.IsFinite(Convert.ToDouble(value, null)) && !at.TakesNames(declared.Options)
                ? $"{at} is {value}, which is not a valid JSON number. Add "
                    + "[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] to the member, or make the member "
                    + "nullable and use null."
                : null;
        }

        if (IsArrayWithoutValue(value))
        {
            return $"{at} is an uninitialized ImmutableArray. Initialize it with [].";
        }

        if (owners.Exists(owner => ReferenceEquals(owner, value)))
        {
            return $"{at} refers to an object that contains it, and JSON cannot serialize a reference cycle. Add [JsonIgnore] to the "
                + "member, or replace the reference with an id.";
        }

        owners.Add(value);
        var fault = PartsOf(at, value, declared)
            .Select(part => Find(part.At, part.Value, part.Type, owners))
            .FirstOrDefault(found => found is not null);
        owners.RemoveAt(owners.Count - 1);
        return fault;
    }

    private static IEnumerable<(Place At, object? Value, JsonTypeInfo Type)> PartsOf(Place at, object value, JsonTypeInfo declared)
    {
        var options = declared.Options;
        switch (declared.Kind)
        {
            case JsonTypeInfoKind.Object:
                var own = options.GetTypeInfo(value.GetType());
                return own.Properties.Where(member => member is { Get: not null, CustomConverter: null }).Select(member => (
                    at with { Path = $"{at.Path}.{member.Name}", Numbers = member.NumberHandling ?? own.NumberHandling },
                    member.Get!(value),
                    JsonMembers.TypeOf(options, member.PropertyType)));
            case JsonTypeInfoKind.Dictionary when value is IDictionary entries:
                return entries.Keys.Cast<object>().Select(key => (
                    at with { Path = $"{at.Path}.{key}" }, entries[key], JsonMembers.TypeOf(options, declared.ElementType!)));
            case JsonTypeInfoKind.Enumerable:
                return ((IEnumerable)value).Cast<object?>().Select((item, number) => (
                    at with { Path = $"{at.Path}[{number}]" }, item, JsonMembers.TypeOf(options, declared.ElementType!)));
            default:
                return [];
        }
    }

    private static bool IsArrayWithoutValue(object value) => value.GetType() is { IsGenericType: true } type
        && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>)
        && type.GetProperty(nameof(ImmutableArray<int>.IsDefault))!.GetValue(value) is true;

    /// <summary>Where a value is.</summary>
    /// <param name="What">What is written.</param>
    /// <param name="Path">The way to the value in it.</param>
    /// <param name="Numbers">How numbers are written there, if an attribute says so.</param>
    private readonly record struct Place(string What, string Path, JsonNumberHandling? Numbers)
    {
        public bool TakesNames(JsonSerializerOptions options) =>
            (Numbers ?? options.NumberHandling).HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals);

        public override string ToString() => Path.Length == 0 ? What : $"{Path.TrimStart('.')} of {What}";
    }
}
