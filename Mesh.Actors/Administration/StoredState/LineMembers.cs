using System.Runtime.InteropServices;
using System.Text.Json;

namespace Mesh.Administration;

/// <summary>The members of a line of <see cref="StateLine"/>. Each is taken once, so that one that nobody knows is noticed.</summary>
internal sealed class LineMembers
{
    private readonly Dictionary<string, JsonElement> _left = new(StringComparer.Ordinal);

    /// <exception cref="FormatException">It is no object, or has a member twice.</exception>
    public LineMembers(JsonElement line)
    {
        if (line.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("is not a JSON object.");
        }

        foreach (var member in line.EnumerateObject())
        {
            if (!_left.TryAdd(member.Name, member.Value))
            {
                throw new FormatException($"has the member \"{member.Name}\" twice.");
            }
        }
    }

    public bool Has(string name) => _left.ContainsKey(name);

    public string Text(string name) =>
        Take(name) is { ValueKind: JsonValueKind.String } text ? text.GetString()! : throw Fault(name, "a string");

    /// <summary>Takes a number; 0 if it is missing.</summary>
    public long Number(string name, long most = long.MaxValue) => Take(name) is not { } found ? 0
        : found.ValueKind == JsonValueKind.Number && found.TryGetInt64(out var number) && number >= 0 && number <= most ? number
        : throw Fault(name, $"a whole number from 0 to {most}");

    /// <summary>Takes a flag; false if it is missing.</summary>
    public bool Flag(string name) => Take(name) is { } found
        && (found.ValueKind is JsonValueKind.True or JsonValueKind.False ? found.GetBoolean() : throw Fault(name, "true or false"));

    /// <summary>Takes the name of an enum's member, in lower case.</summary>
    public T Choice<T>(string name)
        where T : struct, Enum
    {
        var names = Array.ConvertAll(Enum.GetNames<T>(), choice => choice.ToLowerInvariant());
        var index = Take(name) is { ValueKind: JsonValueKind.String } text ? Array.IndexOf(names, text.GetString()) : -1;
        return index >= 0 ? Enum.GetValues<T>()[index] : throw Fault(name, $"one of {string.Join(", ", names)}");
    }

    public DateTimeOffset? Time(string name) => Take(name) is not { } found ? null
        : found.ValueKind == JsonValueKind.String && found.TryGetDateTimeOffset(out var time) ? time
        : throw Fault(name, "a time such as 2026-12-24T18:00:00Z");

    public Guid? Id(string name) => Take(name) is not { } found ? null
        : found.ValueKind == JsonValueKind.String && found.TryGetGuid(out var id) ? id
        : throw Fault(name, "a UUID");

    /// <summary>Takes any JSON as it is written.</summary>
    public byte[]? Raw(string name) => Take(name) is { } value ? JsonMarshal.GetRawUtf8Value(value).ToArray() : null;

    /// <exception cref="FormatException">There are members that nobody has taken.</exception>
    public void End()
    {
        if (_left.Count > 0)
        {
            throw new FormatException(
                $"has the unknown member \"{_left.Keys.First()}\". The member is misplaced, or a later version of Mesh wrote it.");
        }
    }

    private static FormatException Fault(string name, string wanted) => new($"has a missing or invalid \"{name}\"; it must be {wanted}.");

    private JsonElement? Take(string name) => _left.Remove(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
}
