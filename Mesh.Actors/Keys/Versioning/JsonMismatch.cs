using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Describes which value in a JSON document does not match its type, and what was expected.</summary>
internal static class JsonMismatch
{
    private const int MaxValueLength = 40;
    private const int MaxNames = 8;

    /// <summary>Returns a sentence such as <c>status is "Paused", but must be Ready or Running.</c></summary>
    /// <param name="json">The JSON.</param>
    /// <param name="type">The expected type.</param>
    /// <param name="exception">The serializer's exception.</param>
    public static string Describe(ReadOnlyMemory<byte> json, JsonTypeInfo type, Exception exception)
    {
        if (exception is not JsonException { Path: { } path })
        {
            return $"{exception.GetType().Name}: {TrimMessage(exception)}";
        }

        try
        {
            using var document = JsonDocument.Parse(json, type.Options.Reading());
            var (name, found, expected) = Find(path, document.RootElement, type);
            return found is { } value && expected is not null
                && exception.ReadMessage().StartsWith("The JSON value could not", StringComparison.Ordinal)
                ? $"{name} is {Shorten(value.GetRawText())}, but must be {Describe(expected)}."
                : $"{name}: {TrimMessage(exception)}";
        }
        catch (JsonException)
        {
            return $"the data is not valid JSON: {TrimMessage(exception)}";
        }
    }

    /// <summary>Follows a path of the serializer, such as <c>$.lines[1]['a b']</c>.</summary>
    private static (string Name, JsonElement? Found, Type? Expected) Find(string path, JsonElement root, JsonTypeInfo type)
    {
        JsonElement? found = root;
        Type? expected = type.Type;
        foreach (var step in SplitPath(path))
        {
            found = found switch
            {
                { ValueKind: JsonValueKind.Array } list
                    when int.TryParse(step, CultureInfo.InvariantCulture, out var index) && index < list.GetArrayLength() =>
                    list[index],
                { ValueKind: JsonValueKind.Object } members => members.EnumerateObject()
                    .Where(member => member.Name.Equals(step, StringComparison.OrdinalIgnoreCase))
                    .Select(member => (JsonElement?)member.Value)
                    .LastOrDefault(),
                _ => null,
            };
            expected = expected is null
                ? null
                : FindChildType(type.Options.GetTypeInfo(Nullable.GetUnderlyingType(expected) ?? expected), step);
        }

        return (path.Length > "$.".Length ? path.TrimStart('$').TrimStart('.') : "the value", found, expected);
    }

    private static Type? FindChildType(JsonTypeInfo type, string step) => type.Kind switch
    {
        JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary => type.ElementType,
        JsonTypeInfoKind.Object => FindMemberType(type, step) ?? type.PolymorphismOptions?.DerivedTypes
            .Select(derived => FindMemberType(type.Options.GetTypeInfo(derived.DerivedType), step))
            .FirstOrDefault(member => member is not null),
        _ => null,
    };

    private static Type? FindMemberType(JsonTypeInfo type, string name) =>
        type.Properties.FirstOrDefault(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.PropertyType;

    private static IEnumerable<string> SplitPath(string path)
    {
        for (var index = 1; index < path.Length;)
        {
            var (start, end) = path[index..].StartsWith("['", StringComparison.Ordinal)
                ? (index + 2, path.IndexOf("']", index, StringComparison.Ordinal))
                : path[index] == '[' ? (index + 1, path.IndexOf(']', index))
                : (index + 1, path.IndexOfAny(['.', '['], index + 1));
            end = end < 0 ? path.Length : end;
            yield return path[start..end];
            index = end + (path[index] != '[' ? 0 : path[index + 1] == '\'' ? 2 : 1);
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

    private static string TrimMessage(Exception exception) => exception.ReadMessage().Split(" Path:")[0].Split(" LineNumber:")[0];
}
