using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Compares JSON that other code has written with this build's types, to detect renamed members and parameters.</summary>
/// <remarks>
/// An added member is only missing from the JSON, and a removed member is only unknown. A renamed member is both, in the same object. A
/// moved member is both, under the same name in two objects.
/// </remarks>
internal sealed class MemberComparison
{
    private const int MaxNames = 10;

    private readonly List<string> _missingNames = [];
    private readonly List<string> _unknownNames = [];

    // By path, so that the elements of a list count once. The values are valid only during the comparison.
    private readonly Dictionary<string, ExpectedMember> _missing = [];
    private readonly Dictionary<string, JsonProperty> _unknown = [];
    private readonly HashSet<(string Unknown, string Missing)> _unrelated = [];

    private readonly bool _mayOmitOptional;
    private bool _replacesRequiredMember;

    private MemberComparison(bool mayOmitOptional) => _mayOmitOptional = mayOmitOptional;

    /// <summary>Whether some object has both missing and unknown members.</summary>
    public bool HasReplacedMembers { get; private set; }

    /// <summary>Whether there is a <see cref="Rename"/>, or an object has an unknown member of any type, and lacks a required member.</summary>
    public bool HasRenamedMembers => Rename is not null || _replacesRequiredMember;

    /// <summary>The first unknown member whose value a missing member could hold; null if there is none.</summary>
    public MemberRename? Rename { get; private set; }

    /// <summary>The path of the first unknown member of a type that disallows unknown members; null if there is none.</summary>
    public string? DisallowedMember { get; private set; }

    /// <summary>The paths of the unknown members that are not null.</summary>
    public IEnumerable<string> UnknownMembers => _unknown.Keys;

    /// <summary>Compares a value with the type that reads it. Invalid JSON has no differences.</summary>
    public static MemberComparison CompareValue(JsonTypeInfo type, ReadOnlyMemory<byte> json)
    {
        var comparison = new MemberComparison(mayOmitOptional: false);
        using var document = TryParse(json, type.Options);
        if (document is not null)
        {
            comparison.Compare(document.RootElement, JsonMembers.TypeOf(type.Options, type.Type), path: "");
            comparison.FindMove();
        }

        return comparison;
    }

    /// <summary>Compares an object that has no type, such as the arguments of a call.</summary>
    /// <param name="json">The object.</param>
    /// <param name="expected">The expected members.</param>
    /// <param name="mayDrop">Whether a member that is not expected may be dropped.</param>
    /// <param name="mayOmitOptional">Whether the writer may leave out each member that is not required.</param>
    public static MemberComparison CompareMembers(
        JsonElement json, IEnumerable<ExpectedMember> expected, Func<JsonProperty, bool> mayDrop, bool mayOmitOptional)
    {
        var comparison = new MemberComparison(mayOmitOptional);
        comparison.CompareObject(json, [.. expected], path: "", mayDrop, disallowsUnknown: false);
        comparison.FindMove();
        return comparison;
    }

    /// <summary>Returns null for invalid JSON, because the code that reads the JSON reports that error.</summary>
    public static JsonDocument? TryParse(ReadOnlyMemory<byte> json, JsonSerializerOptions options)
    {
        try
        {
            return json.IsEmpty ? null : JsonDocument.Parse(json, options.Reading());
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Lists the missing and the unknown members, in two sentences.</summary>
    public override string ToString() => $"Missing: {Join(_missingNames)}. Unknown: {Join(_unknownNames)}.";

    private static string Join(List<string> names) => names.Count == 0 ? "none" : string.Join(", ", names);

    private static void AddName(List<string> names, string name)
    {
        if (names.Count < MaxNames && !names.Contains(name))
        {
            names.Add(name);
        }
    }

    private static string Combine(string path, string name) => path.Length == 0 ? name : $"{path}.{name}";

    private void Compare(JsonElement json, JsonTypeInfo declared, string path)
    {
        if (!JsonMembers.IsKnown(json, declared))
        {
            return;
        }

        if (declared.Kind == JsonTypeInfoKind.Object)
        {
            var type = JsonMembers.OwnTypeOf(json, declared);
            var keepsUnknownMembers = JsonMembers.KeepsOthers(type);
            CompareObject(
                json,
                [.. type.Properties.Select(property => ExpectedMember.From(type, property))],
                path,
                member => keepsUnknownMembers || JsonMembers.NamesType(member, declared),
                (type.UnmappedMemberHandling ?? type.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Disallow);
            return;
        }

        var elementType = JsonMembers.TypeOf(declared.Options, declared.ElementType!);
        if (elementType.Kind == JsonTypeInfoKind.None)
        {
            return;
        }

        var elementPath = $"{path}[]";
        var elements = json.ValueKind == JsonValueKind.Array ? json.EnumerateArray() : json.EnumerateObject().Select(entry => entry.Value);
        foreach (var element in elements)
        {
            Compare(element, elementType, elementPath);
        }
    }

    /// <param name="json">The object.</param>
    /// <param name="missing">The expected members. Those that the object has are removed from the list.</param>
    /// <param name="path">The location of the object.</param>
    /// <param name="isExpectedAnyway">Whether a member that is not in the list is read nevertheless, or may be dropped.</param>
    /// <param name="disallowsUnknown">Whether the serializer throws at any unknown member of the object.</param>
    private void CompareObject(
        JsonElement json, List<ExpectedMember> missing, string path, Func<JsonProperty, bool> isExpectedAnyway, bool disallowsUnknown)
    {
        var unknown = new List<JsonProperty>();
        foreach (var property in json.EnumerateObject())
        {
            var name = property.Name;
            var index = missing.FindIndex(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
            if (index >= 0)
            {
                if (missing[index].Type is { Kind: not JsonTypeInfoKind.None } type)
                {
                    Compare(property.Value, type, Combine(path, name));
                }

                missing.RemoveAt(index);
            }
            else if (!name.StartsWith('$') && !isExpectedAnyway(property)) // metadata such as $trace is not data
            {
                DisallowedMember ??= disallowsUnknown ? Combine(path, name) : null;
                if (property.Value.ValueKind != JsonValueKind.Null) // dropping a null loses nothing
                {
                    unknown.Add(property);
                    _unknown.TryAdd(Combine(path, name), property);
                }
            }
        }

        missing.RemoveAll(member => member.Need == MemberNeed.None);
        foreach (var member in missing.Where(IsAlwaysWritten))
        {
            _missing.TryAdd(Combine(path, member.Name), member);
            unknown.ForEach(property => Match(property, Combine(path, property.Name), member, Combine(path, member.Name)));
        }

        var lacksRequired = missing.Exists(member => member.Need == MemberNeed.Required);
        var isReplaced = missing.Count > 0 && unknown.Count > 0;
        if (lacksRequired || isReplaced)
        {
            HasReplacedMembers |= isReplaced;
            _replacesRequiredMember |= isReplaced && lacksRequired;
            missing.ForEach(member => AddName(_missingNames, Combine(path, member.Name)));
            unknown.ForEach(property => AddName(_unknownNames, Combine(path, property.Name)));
        }
    }

    private bool IsAlwaysWritten(ExpectedMember member) =>
        member.Need == MemberNeed.Required || (member.Need == MemberNeed.Optional && !_mayOmitOptional);

    private void FindMove()
    {
        var missingByName = _missing.ToLookup(member => member.Value.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var (unknownPath, property) in _unknown)
        {
            // Derived types in one list share their paths.
            foreach (var (missingPath, member) in missingByName[property.Name].Where(member => member.Key != unknownPath))
            {
                Match(property, unknownPath, member, missingPath);
            }
        }

        if (Rename is { } rename)
        {
            AddName(_missingNames, rename.MissingPath);
            AddName(_unknownNames, rename.StoredPath);
        }
    }

    private void Match(JsonProperty unknown, string unknownPath, ExpectedMember missing, string missingPath)
    {
        if (Rename is not null || _unrelated.Contains((unknownPath, missingPath)))
        {
            return;
        }

        if (missing.CouldHold(unknown.Value))
        {
            Rename = new(unknown.Name, unknownPath, missingPath);
        }
        else if (unknown.Value.ValueKind != JsonValueKind.Object) // the next object may have content where this object has nulls
        {
            _unrelated.Add((unknownPath, missingPath)); // saves an exception for each further element of a list
        }
    }
}
