using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>An object, a list or a dictionary in the JSON of a state, together with its type in this build.</summary>
internal sealed class StatePart
{
    private static readonly ConcurrentDictionary<Type, string[]> IdMembers = new();

    private readonly JsonTypeInfo _declared;
    private readonly StatePart? _owner;
    private readonly bool _isStored;
    private string? _known;

    private StatePart(JsonElement json, JsonTypeInfo declared, StatePart? owner, string name, int position, bool isStored)
    {
        (Json, _declared, _owner, Name, Position, _isStored) = (json, declared, owner, name, position, isStored);
        Type = JsonMembers.OwnTypeOf(json, declared);
        (Parts, Unknown) = Read();
        HasUnknown = Unknown.Count > 0 || Parts.Any(part => part.HasUnknown);
        Id = Type.Kind == JsonTypeInfoKind.Object ? ReadId(json, Type) : null;
    }

    public JsonElement Json { get; }

    /// <summary>The actual type, which may derive from the declared type.</summary>
    public JsonTypeInfo Type { get; }

    /// <summary>The part's member name, its key in a dictionary, or its index in a list.</summary>
    public string Name { get; }

    /// <summary>The zero-based position among the values of the part's owner.</summary>
    public int Position { get; }

    /// <summary>The nested objects, lists and dictionaries, in order.</summary>
    public IReadOnlyList<StatePart> Parts { get; }

    /// <summary>The members that this build does not know.</summary>
    public IReadOnlyList<JsonProperty> Unknown { get; }

    /// <summary>Whether the part or one of its descendants has unknown members.</summary>
    public bool HasUnknown { get; }

    /// <summary>
    /// Identifies the object among objects of its type, regardless of its location. The id consists of the members that have [Key], or of a
    /// member named Id or TYPEId. Null if there is no such member, or if the id has no value.
    /// </summary>
    public string? Id { get; }

    /// <summary>Whether the part is a value in a dictionary.</summary>
    public bool IsEntry => _owner?.Type.Kind == JsonTypeInfoKind.Dictionary;

    /// <summary>The JSON that this build writes for the part.</summary>
    public string Known => _known ??= _isStored ? Rewrite() : Json.GetRawText();

    /// <summary>The location in the state, such as <c>lines[1]</c>.</summary>
    public string Path => _owner is null ? "" : _owner.Type.Kind == JsonTypeInfoKind.Enumerable ? $"{_owner.Path}[{Name}]"
        : _owner.Path.Length > 0 ? $"{_owner.Path}.{Name}" : Name;

    /// <summary>Creates the root part of a state; null if the state is a single value.</summary>
    /// <param name="json">The state.</param>
    /// <param name="type">The state's type.</param>
    /// <param name="isStored">Whether another build may have written the state.</param>
    public static StatePart? Create(JsonElement json, JsonTypeInfo type, bool isStored) =>
        JsonMembers.IsKnown(json, type) ? new(json, type, null, "", 0, isStored) : null;

    /// <summary>Whether two parts may be the same object, judging only by their types.</summary>
    public bool IsRelatedTo(StatePart other) => Type.Type == other.Type.Type || _declared.Type == other._declared.Type
        || Type.Type.IsAssignableTo(other.Type.Type) || other.Type.Type.IsAssignableTo(Type.Type);

    private (List<StatePart> Parts, List<JsonProperty> Unknown) Read()
    {
        var (parts, unknown, position, next) = (new List<StatePart>(), new List<JsonProperty>(), 0, 0);
        if (Json.ValueKind == JsonValueKind.Array)
        {
            var element = JsonMembers.TypeOf(Type.Options, Type.ElementType!);
            foreach (var item in Json.EnumerateArray())
            {
                Add(item, element, $"{position}");
                position++;
            }

            return (parts, unknown);
        }

        foreach (var member in Json.EnumerateObject())
        {
            if (Type.Kind == JsonTypeInfoKind.Dictionary)
            {
                Add(member.Value, JsonMembers.TypeOf(Type.Options, Type.ElementType!), member.Name);
            }
            else if (JsonMembers.Find(Type, member, ref next) is { } known)
            {
                if (MemberRule.MayHaveParts(member.Value, known))
                {
                    Add(member.Value, JsonMembers.TypeOf(Type.Options, known.PropertyType), known.Name);
                }
            }
            else if (_isStored && !JsonMembers.NamesType(member, _declared) && !JsonMembers.KeepsOthers(Type))
            {
                unknown.Add(member);
            }

            position++;
        }

        return (parts, unknown);

        void Add(JsonElement value, JsonTypeInfo type, string name)
        {
            if (JsonMembers.IsKnown(value, type))
            {
                parts.Add(new(value, type, this, name, position, _isStored));
            }
        }
    }

    private string Rewrite() => JsonSerializer.Serialize(JsonSerializer.Deserialize(Json, _declared), _declared);

    private static string? ReadId(JsonElement json, JsonTypeInfo type)
    {
        var names = IdMembers.GetOrAdd(type.Type, static (_, type) => FindIdMembers(type), type);
        var values = new List<string>(names.Length);
        foreach (var name in names)
        {
            if (!json.TryGetProperty(name, out var value) || value.ValueKind is not (JsonValueKind.String or JsonValueKind.Number))
            {
                return null;
            }

            values.Add(value.GetRawText());
        }

        return values.All(value => value is "0" or "\"\"" or "\"00000000-0000-0000-0000-000000000000\"") ? null : string.Join(' ', values);
    }

    private static string[] FindIdMembers(JsonTypeInfo type)
    {
        var marked = type.Properties.Where(member => member.AttributeProvider?.IsDefined(typeof(KeyAttribute), inherit: true) ?? false)
            .ToArray();
        return
        [
            .. (marked.Length > 0 ? marked : type.Properties
                .Where(member => member.Name.Equals("id", StringComparison.OrdinalIgnoreCase)
                    || member.Name.Equals($"{type.Type.Name}Id", StringComparison.OrdinalIgnoreCase))
                .Take(1))
                .Select(member => member.Name),
        ];
    }
}
