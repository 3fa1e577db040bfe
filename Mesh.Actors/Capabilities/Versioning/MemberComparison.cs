using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>Compares JSON that other code has written with this build's types, to detect renamed members and parameters.</summary>
/// <remarks>
/// An added member is only missing from the JSON, and a removed member is only unknown. A renamed member is both, in the same object. So is
/// a release that adds one member and removes another. In a call, a default value tells the two apart. State has a default for every member,
/// so only the types of the two members decide there.
/// </remarks>
internal sealed class MemberComparison
{
    private const int MaxNames = 10;

    private readonly List<string> _missing = [];
    private readonly List<string> _unknown = [];

    private readonly Source _source;

    private MemberComparison(Source source) => _source = source;

    private enum Source
    {
        /// <summary>The arguments or the context of a call, or a value that a workflow has recorded.</summary>
        Call,

        /// <summary>A subscriber may declare its own copy of an event, with nullable members that the publisher never sends.</summary>
        Event,

        /// <summary>State, an entry of a collection, or a stored reply.</summary>
        State,
    }

    private enum Need
    {
        /// <summary>This build also writes JSON without the member, so its absence says nothing about the writer.</summary>
        MayBeOmitted,

        /// <summary>The declaration says which value to use if the JSON has none.</summary>
        HasDefault,

        /// <summary>The member is declared as nullable.</summary>
        Nullable,

        /// <summary>The member is a property that keeps its initial value.</summary>
        MayBeAbsent,

        /// <summary>The member can't have a meaningful value unless the JSON has one.</summary>
        Required,
    }

    /// <summary>Whether some object has both missing and unknown members.</summary>
    public bool HasReplacedMembers { get; private set; }

    /// <summary>Whether reading the JSON would drop a value, and leave the member that probably replaces it empty.</summary>
    public bool HasRenamedMembers { get; private set; }

    /// <summary>The first unknown member whose value a missing member could hold; null if there is none.</summary>
    public MemberRename? Rename { get; private set; }

    /// <summary>The path of the first member inside an argument whose value reading would drop; null if there is none.</summary>
    public string? FirstUnknownMember { get; private set; }

    /// <summary>Compares the arguments of a call with the parameters of a method. JSON that is not an object has no differences.</summary>
    public static MemberComparison CompareArguments(ContractMethod method, ReadOnlyMemory<byte> json)
    {
        var comparison = new MemberComparison(method.On is null ? Source.Call : Source.Event);
        using var document = TryParse(json, method.Json);
        if (document?.RootElement.ValueKind == JsonValueKind.Object)
        {
            var expected = method.Parameters.Select(parameter => ToMember(method, parameter)).ToList();
            var defaults = document.RootElement.TryGetProperty(DefaultArguments.Name, out var list)
                ? DefaultArguments.ReadList(JsonMarshal.GetRawUtf8Value(list))
                : [];
            comparison.CompareObject(document.RootElement, expected, path: "", argument => defaults.Contains(argument.Name));
        }

        return comparison;
    }

    /// <summary>Compares a context value, or a value that a workflow has recorded, with the type that reads it.</summary>
    public static MemberComparison CompareValue(JsonTypeInfo type, ReadOnlyMemory<byte> json) => CompareRoot(type, json, Source.Call);

    /// <summary>Compares state, an entry or a stored reply with the type that reads it.</summary>
    public static MemberComparison CompareState(JsonTypeInfo type, ReadOnlyMemory<byte> json) => CompareRoot(type, json, Source.State);

    /// <summary>Lists the missing and the unknown members, in two sentences.</summary>
    public override string ToString() => $"Missing: {Join(_missing)}. Unknown: {Join(_unknown)}.";

    private static MemberComparison CompareRoot(JsonTypeInfo type, ReadOnlyMemory<byte> json, Source source)
    {
        var comparison = new MemberComparison(source);
        using var document = TryParse(json, type.Options);
        if (document is not null)
        {
            comparison.Compare(document.RootElement, JsonMembers.TypeOf(type.Options, type.Type), path: "");
        }

        return comparison;
    }

    private static string Join(List<string> names) => names.Count == 0 ? "none" : string.Join(", ", names);

    private static JsonDocument? TryParse(ReadOnlyMemory<byte> json, JsonSerializerOptions options)
    {
        try
        {
            return json.IsEmpty ? null : JsonDocument.Parse(json, options.Reading());
        }
        catch (JsonException)
        {
            return null; // the code that reads the JSON reports the error
        }
    }

    private static Member ToMember(ContractMethod method, ContractParameter parameter)
    {
        var type = JsonMembers.TypeOf(method.Json, parameter.Type);
        if (parameter.IsRequired)
        {
            return new(parameter.Name, type, Need.Required);
        }

        var hasDefault = method.Info.GetParameters()[parameter.Position].HasDefaultValue;
        return new(parameter.Name, type, hasDefault ? Need.HasDefault : Need.Nullable);
    }

    private static Member ToMember(JsonPropertyInfo property)
    {
        // Computed and ignored properties are not read. Properties without a getter, such as former names, are not written.
        if (!JsonMembers.IsRead(property) || property.IsExtensionData)
        {
            return new(property.Name, Type: null, Need: null);
        }

        var type = property.CustomConverter is null ? JsonMembers.TypeOf(property.Options, property.PropertyType) : null;
        return new(property.Name, type, property.Get is null ? null : GetNeed(property));
    }

    private static Need GetNeed(JsonPropertyInfo property)
    {
        if (property.IsRequired)
        {
            return Need.Required;
        }

        if (InitialValues.CanBeOmitted(property))
        {
            return Need.MayBeOmitted;
        }

        if (property.AssociatedParameter is { HasDefaultValue: true })
        {
            return Need.HasDefault;
        }

        if (property.AssociatedParameter is { } parameter)
        {
            return parameter.IsNullable ? Need.Nullable : Need.Required;
        }

        return property.IsSetNullable ? Need.Nullable : Need.MayBeAbsent;
    }

    private static bool CanRead(JsonElement value, JsonTypeInfo? type)
    {
        try
        {
            if (type is not null)
            {
                value.Deserialize(type);
            }

            return true;
        }
        catch (Exception exception) when (!LackOfMemory.Caused(exception)) // converters and constructors may throw anything
        {
            return false;
        }
    }

    private static void AddName(List<string> names, string path, string name)
    {
        var fullName = Combine(path, name);
        if (names.Count < MaxNames && !names.Contains(fullName))
        {
            names.Add(fullName);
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
            var expected = type.Properties.Select(ToMember).ToList();
            CompareObject(json, expected, path, member => keepsUnknownMembers || JsonMembers.NamesType(member, declared));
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
    private void CompareObject(JsonElement json, List<Member> missing, string path, Func<JsonProperty, bool> isExpectedAnyway)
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
            else if (!name.StartsWith('$') && property.Value.ValueKind != JsonValueKind.Null && !isExpectedAnyway(property))
            {
                unknown.Add(property); // metadata such as $trace is not data, and dropping a null loses nothing
                FirstUnknownMember ??= path.Length == 0 ? null : Combine(path, name);
            }
        }

        missing.RemoveAll(member => member.Need is null);
        var lacksRequired = missing.Exists(member => member.Need == Need.Required);
        var isReplaced = missing.Count > 0 && unknown.Count > 0;
        if (!lacksRequired && !isReplaced)
        {
            return;
        }

        HasReplacedMembers |= isReplaced;
        Rename ??= FindRename(missing, unknown, path);
        HasRenamedMembers |= Rename is not null || (isReplaced && lacksRequired && _source != Source.State);
        missing.ForEach(member => AddName(_missing, path, member.Name));
        unknown.ForEach(property => AddName(_unknown, path, property.Name));
    }

    private MemberRename? FindRename(List<Member> missing, List<JsonProperty> unknown, string path)
    {
        var renames =
            from member in missing
            where MayBeRenamed(member)
            from property in unknown
            where CanRead(property.Value, member.Type)
            select new MemberRename(property.Name, Combine(path, property.Name), Combine(path, member.Name));
        return renames.FirstOrDefault();
    }

    private bool MayBeRenamed(Member member) => member.Need switch
    {
        Need.MayBeOmitted => false,
        Need.HasDefault => _source == Source.State,
        Need.Nullable => _source != Source.Event,
        _ => true,
    };

    /// <param name="Name">The name in JSON.</param>
    /// <param name="Type">Null if the member has its own converter, or is not read.</param>
    /// <param name="Need">Null if JSON is not expected to have the member.</param>
    private sealed record Member(string Name, JsonTypeInfo? Type, Need? Need);
}
