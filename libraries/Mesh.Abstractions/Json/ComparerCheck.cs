using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Finds a set or a dictionary in a value that would have another comparer when the value is loaded again. Thread-safe.</summary>
/// <remarks>
/// JSON has no comparers, but a constructor, an accessor or a populated member can restore one. A round trip therefore decides. Each place
/// in the type remembers the comparer that has survived there, so that further values only have their comparers read.
/// </remarks>
internal sealed class ComparerCheck
{
    private readonly JsonTypeInfo _type;
    private readonly Place _root;
    private readonly Dictionary<Type, Member[]> _members; // of each object type, only those that lead to a comparer

    private ComparerCheck(JsonTypeInfo type)
    {
        _type = type;
        _root = new(JsonMembers.TypeOf(type.Options, type.Type), TypeNames.Of(type.Type));
        _members = StoredTypes.GetAll(type).Where(part => part.Kind == JsonTypeInfoKind.Object).ToDictionary(part => part.Type, FindMembers);
    }

    /// <summary>Returns the check for a type; null if its values cannot contain a set or a dictionary.</summary>
    public static ComparerCheck? Create(JsonTypeInfo type) => HasComparers(type) ? new(type) : null;

    /// <summary>Checks a new object of a type, for an error at startup.</summary>
    public static string? FindErrorOfInitialValue(JsonTypeInfo type)
    {
        try
        {
            return Create(type) is { } check && InitialValues.Create(type) is { } value ? check.FindError(value) : null;
        }
        catch (Exception) // a getter may refuse an object without values, and each write is checked anyway
        {
            return null;
        }
    }

    /// <summary>Returns the error with its remedies; null if every comparer survives.</summary>
    /// <param name="value">A value that the serializer can write, and that therefore has no cycle.</param>
    public string? FindError(object? value)
    {
        List<Use>? unproven = null;
        Collect(_root, value, skipsProven: true, ref unproven);
        if (unproven is null || RoundTrip(value) is not { } copy)
        {
            return null;
        }

        List<Use>? restored = [];
        Collect(_root, copy, skipsProven: false, ref restored);
        foreach (var use in unproven)
        {
            var others = restored!.FindAll(other => other.Place == use.Place);
            if (others.Count > 0 && !others.Exists(other => CollectionComparers.AreSame(use.Comparer, other.Comparer)))
            {
                return DescribeLoss(use, others[0].Comparer);
            }

            use.Place.Proven = use;
        }

        return null;
    }

    private static bool HasComparers(JsonTypeInfo type) => StoredTypes.GetAll(type).Any(CollectionComparers.AreUsedBy);

    private static string DescribeLoss(Use use, object? loaded) => use.Comparer == CollectionComparers.DefaultOrder && loaded is null
        ? $"{use.Place.Name} is sorted, but would not be sorted when it is loaded again, because JSON does not store comparers. Declare it "
            + $"as the sorted class, not as {TypeNames.Of(use.Place.Type)}."
        : $"{use.Place.Name} has {Describe(use.Comparer)}, but would have {Describe(loaded)} when it is loaded again, because JSON does not "
            + "store comparers. Use the default comparer and normalize the keys, or apply the comparer in the property's set or init accessor, "
            + "or in the constructor of a subclass.";

    private static string Describe(object? comparer) =>
        comparer is null || comparer == CollectionComparers.DefaultOrder ? "the default comparer" : $"the comparer {TypeNames.Of(comparer.GetType())}";

    private static Member[] FindMembers(JsonTypeInfo type) =>
    [
        .. from member in StoredTypes.GetMembers(type)
           where member.CustomConverter is null
           let memberType = JsonMembers.TypeOf(type.Options, member.PropertyType)
           where HasComparers(memberType)
           let name = (member.AttributeProvider as MemberInfo)?.Name ?? member.Name
           select new Member(member.Get!, new(memberType, $"{TypeNames.Of(type.Type)}.{name}")),
    ];

    private object? RoundTrip(object? value)
    {
        try
        {
            return JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(value, _type), _type);
        }
        catch (Exception exception) when (!LackOfMemory.Caused(exception))
        {
            return null; // the next load reports a value that cannot be read
        }
    }

    private void Collect(Place place, object? value, bool skipsProven, ref List<Use>? uses)
    {
        if (value is null || !place.Type.IsInstanceOfType(value)) // an F# option wraps its value
        {
            return;
        }

        if (place.UsesComparer)
        {
            var comparer = CollectionComparers.Find(value, place.Type);
            if (!skipsProven || place.Proven is not { } proven || !CollectionComparers.AreSame(proven.Comparer, comparer))
            {
                uses ??= [];
                if (!uses.Exists(new Use(place, comparer).IsSame))
                {
                    uses.Add(new(place, comparer));
                }
            }
        }

        if (place.IsObject)
        {
            foreach (var member in _members.GetValueOrDefault(value.GetType()) ?? _members[place.Type])
            {
                Collect(member.Place, member.Get(value), skipsProven, ref uses);
            }
        }
        else if (place.Items.Value is { } items && value is IEnumerable sequence && !value.Equals(place.Uninitialized))
        {
            foreach (var item in value is IDictionary entries ? entries.Values : sequence)
            {
                Collect(items, item, skipsProven, ref uses);
            }
        }
    }

    private sealed record Member(Func<object, object?> Get, Place Place);

    private sealed record Use(Place Place, object? Comparer)
    {
        public bool IsSame(Use other) => Place == other.Place && CollectionComparers.AreSame(Comparer, other.Comparer);
    }

    /// <summary>The whole value, a member, or the elements of a collection.</summary>
    private sealed class Place(JsonTypeInfo type, string name)
    {
        public Type Type { get; } = type.Type;

        public string Name { get; } = name;

        public bool IsObject { get; } = type.Kind == JsonTypeInfoKind.Object;

        public bool UsesComparer { get; } = CollectionComparers.AreUsedBy(type);

        /// <summary>The default of a structure, such as <c>ImmutableArray</c>. JSON can omit that value, and it cannot be enumerated.</summary>
        public object? Uninitialized { get; } = type.Type.IsValueType ? Array.CreateInstance(type.Type, 1).GetValue(0) : null;

        /// <summary>Null if no element can contain a comparer. Lazy, because a collection can be its own element type.</summary>
        public Lazy<Place?> Items { get; } = new(() =>
            type.ElementType is { } element && JsonMembers.TypeOf(type.Options, element) is var items && HasComparers(items)
                ? new(items, $"an element of {name}")
                : null);

        /// <summary>The last comparer that has survived a round trip here.</summary>
        public Use? Proven { get; set; }
    }
}
