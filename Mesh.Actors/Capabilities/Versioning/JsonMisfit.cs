using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>Says which value of some JSON does not fit its type, and what is wanted there.</summary>
internal static class JsonMisfit
{
    private const int MaxValueLength = 40;
    private const int MaxNames = 8;

    /// <summary>Returns a sentence such as <c>status is "Paused", but must be Ready or Running.</c></summary>
    /// <param name="json">The JSON.</param>
    /// <param name="type">The type that it should have.</param>
    /// <param name="fault">What the serializer has thrown.</param>
    public static string Describe(ReadOnlyMemory<byte> json, JsonTypeInfo type, Exception fault)
    {
        if (fault is not JsonException { Path: { } path })
        {
            return $"{fault.GetType().Name}: {Brief(fault)}";
        }

        try
        {
            using var document = JsonDocument.Parse(json, type.Options.Reading());
            var (name, found, wanted) = Find(path, document.RootElement, type);
            return found is { } value && wanted is not null
                && fault.Message.StartsWith("The JSON value could not", StringComparison.Ordinal)
                ? $"{name} is {Shorten(value.GetRawText())}, but must be {Describe(wanted)}."
                : $"{name}: {Brief(fault)}";
        }
        catch (JsonException)
        {
            return $"the data is not valid JSON: {Brief(fault)}";
        }
    }

    /// <summary>Follows a path of the serializer, such as <c>$.lines[1]['a b']</c>.</summary>
    private static (string Name, JsonElement? Found, Type? Wanted) Find(string path, JsonElement root, JsonTypeInfo type)
    {
        JsonElement? found = root;
        Type? wanted = type.Type;
        foreach (var step in StepsOf(path))
        {
            found = found switch
            {
                { ValueKind: JsonValueKind.Array } list
                    when int.TryParse(step, CultureInfo.InvariantCulture, out var at) && at < list.GetArrayLength() =>
                    list[at],
                { ValueKind: JsonValueKind.Object } members => members.EnumerateObject()
                    .Where(member => member.Name.Equals(step, StringComparison.OrdinalIgnoreCase))
                    .Select(member => (JsonElement?)member.Value)
                    .LastOrDefault(),
                _ => null,
            };
            wanted = wanted is null ? null : TypeAt(type.Options.GetTypeInfo(Nullable.GetUnderlyingType(wanted) ?? wanted), step);
        }

        return (path.Length > "$.".Length ? path.TrimStart('$').TrimStart('.') : "the value", found, wanted);
    }

    private static Type? TypeAt(JsonTypeInfo type, string step) => type.Kind switch
    {
        JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary => type.ElementType,
        JsonTypeInfoKind.Object => MemberOf(type, step) ?? type.PolymorphismOptions?.DerivedTypes
            .Select(derived => MemberOf(type.Options.GetTypeInfo(derived.DerivedType), step))
            .FirstOrDefault(member => member is not null),
        _ => null,
    };

    private static Type? MemberOf(JsonTypeInfo type, string name) =>
        type.Properties.FirstOrDefault(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.PropertyType;

    private static IEnumerable<string> StepsOf(string path)
    {
        for (var at = 1; at < path.Length;)
        {
            var (start, end) = path[at..].StartsWith("['", StringComparison.Ordinal)
                ? (at + 2, path.IndexOf("']", at, StringComparison.Ordinal))
                : path[at] == '[' ? (at + 1, path.IndexOf(']', at))
                : (at + 1, path.IndexOfAny(['.', '['], at + 1));
            end = end < 0 ? path.Length : end;
            yield return path[start..end];
            at = end + (path[at] != '[' ? 0 : path[at + 1] == '\'' ? 2 : 1);
        }
    }

    private static string Describe(Type type)
    {
        var value = Nullable.GetUnderlyingType(type) ?? type;
        if (!value.IsEnum)
        {
            return $"a value of type {TypeNames.Of(type)}";
        }

        var names = Enum.GetNames(value);
        return names.Length > MaxNames ? $"a member of the enum {TypeNames.Of(value)}"
            : names.Length > 1 ? $"{string.Join(", ", names[..^1])} or {names[^1]}"
            : string.Concat(names);
    }

    private static string Shorten(string value) => value.Length <= MaxValueLength ? value : $"{value[..MaxValueLength]}…";

    private static string Brief(Exception fault) => fault.Message.Split(" Path:")[0].Split(" LineNumber:")[0];
}
