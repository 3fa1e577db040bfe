using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>
/// Finds what does not survive a round trip through <c>System.Text.Json</c>, in a type and all that it contains. Most of that is lost
/// silently, so it is checked before there is data.
/// </summary>
/// <param name="options">The serializer's options.</param>
/// <param name="home">The assembly of the contract or service. Types of others may be a library's, which people can't change.</param>
internal sealed class JsonTypeCheck(JsonSerializerOptions options, Assembly? home = null)
{
    private static readonly HashSet<Type> Reversed =
    [
        typeof(Stack<>),
        typeof(System.Collections.Concurrent.ConcurrentStack<>),
        typeof(System.Collections.Concurrent.ConcurrentBag<>),
        typeof(System.Collections.Immutable.ImmutableStack<>),
        typeof(System.Collections.Immutable.IImmutableStack<>),
    ];

    private const string Remedy = " register that converter with mesh.ConfigureJson.";

    private readonly HashSet<(Type Type, bool IsDerived)> _checked = [];

    /// <summary>Returns a sentence for each fault that no earlier call has returned.</summary>
    /// <param name="type">The type.</param>
    /// <param name="what">What has this type, for example "the result".</param>
    public IEnumerable<string> FaultsOf(Type type, string what)
    {
        var faults = new List<string>();
        Check(type, what, faults);
        return faults;
    }

    /// <summary>Also finds the comparers that a new state or entry would lose.</summary>
    /// <inheritdoc cref="FaultsOf"/>
    public IEnumerable<string> ValidateStored(Type type, string what)
    {
        var faults = FaultsOf(type, what).ToArray();
        return faults.Length == 0 && ComparerCheck.FindErrorOfInitialValue(options.GetTypeInfo(type)) is { } error ? [error] : faults;
    }

    /// <summary>Whether a type, or a type that it contains, has a converter of <see cref="IInternalConverter"/>.</summary>
    public static bool HasInternalValues(Type type, JsonSerializerOptions options) => options.Converters.OfType<IInternalConverter>().Any(converter =>
    {
        var check = new JsonTypeCheck(options);
        check.Check(type, "", []);
        return check._checked.SelectMany(seen => seen.Type.GenericTypeArguments.Append(seen.Type)).Any(converter.CanConvert); // with keys
    });

    /// <param name="declared">The type.</param>
    /// <param name="what">What has this type.</param>
    /// <param name="faults">Receives the faults.</param>
    /// <param name="isDerived">Whether it is serialized through a base type, which then declares the derived types.</param>
    private void Check(Type declared, string what, List<string> faults, bool isDerived = false)
    {
        var type = JsonMembers.WithoutNull(declared) ?? declared;
        if (type == typeof(object))
        {
            faults.Add($"{what} has the type object, so JSON cannot restore its actual type. Use a concrete type.");
            return;
        }

        if (ContractMethod.IsStreamType(type))
        {
            faults.Add(
                $"{what} has the type {TypeNames.Of(type)}, which JSON cannot serialize. Use a list, or return the stream directly from a "
                + "method.");
            return;
        }

        if (!_checked.Add((type, isDerived)))
        {
            return;
        }

        var (name, before) = (TypeNames.Of(type), faults.Count);
        if (type.IsAssignableTo(typeof(ITuple)) && type.IsValueType)
        {
            faults.Add($"{what} is a tuple, and JSON does not serialize the members of a tuple. Use a record.");
        }
        else if (TryDescribe(type, out var json) is var unreadable && json?.Kind == JsonTypeInfoKind.Union)
        {
            // The checks of members, comparers and renames do not look into a union, so a classifier of its cases is not enough.
            faults.Add(
                $"{what} is the union {name}, and JSON does not store which case a union holds. Use a closed record with [JsonDerivedType] "
                + $"for each case, or write a converter that stores the case, and{Remedy}");
        }
        else if (unreadable is not null)
        {
            faults.Add($"{what} has the type {name}, which cannot be read from JSON: {unreadable}{SuggestRemedy(type, json)}");
        }
        else
        {
            CheckContent(json!, what, faults, isDerived);
        }

        if (faults.Count > before)
        {
            var isForeign = home is not null && type.Assembly != home && !JsonMembers.IsOfFramework(type);
            if (isForeign && !faults[before].EndsWith(Remedy, StringComparison.Ordinal))
            {
                faults[before] += $" If {type.Assembly.GetName().Name} provides a JSON converter for the type,{Remedy}";
            }

            _checked.Remove((type, isDerived)); // another method that has it is at fault, too
        }
    }

    /// <summary>Returns a sentence to append to the serializer's message, which names no remedy.</summary>
    private static string SuggestRemedy(Type type, JsonTypeInfo? json)
    {
        var name = TypeNames.Of(type);
        if (json?.Kind == JsonTypeInfoKind.Dictionary)
        {
            return " Use a Dictionary whose keys are strings, numbers or enums, or register a converter with mesh.ConfigureJson.";
        }

        if (json?.Kind == JsonTypeInfoKind.Enumerable)
        {
            return " Use an array, a List or an ImmutableList, or register a converter with mesh.ConfigureJson.";
        }

        if (json?.Kind != JsonTypeInfoKind.Object || JsonMembers.IsOfFramework(type))
        {
            return " Correct or replace the type, or register a converter with mesh.ConfigureJson.";
        }

        return type.IsAbstract
            ? $" Add [JsonDerivedType(typeof(Derived), \"name\")] to {name} for each derived type, or use the concrete type."
            : $" Give {name} one public constructor whose parameters match its properties, or mark one with [JsonConstructor].";
    }

    /// <summary>Tries the type with the serializer; returns why it is unsupported, or null.</summary>
    private string? TryDescribe(Type type, out JsonTypeInfo? json)
    {
        json = null;
        try
        {
            json = options.GetTypeInfo(type);
            if (json.PolymorphismOptions is null)
            {
                JsonSerializer.Deserialize(
                    json.Kind switch
                    {
                        JsonTypeInfoKind.Enumerable => "[]",
                        JsonTypeInfoKind.None => "0",
                        JsonTypeInfoKind.Dictionary => """{"1":null}""",
                        _ => "{}",
                    },
                    json);
            }

            return null;
        }
        catch (Exception fault) when (fault is NotSupportedException or InvalidOperationException)
        {
            return fault.Message.Split(" Path:")[0];
        }
        catch (Exception) // the sample has no members, which a type may well refuse
        {
            return null;
        }
    }

    private void CheckContent(JsonTypeInfo json, string what, List<string> faults, bool isDerived)
    {
        var (type, name) = (json.Type, TypeNames.Of(json.Type));
        switch (json.Kind)
        {
            case JsonTypeInfoKind.Object:
                CheckObject(json, what, faults, isDerived);
                break;
            case JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary:
                if (type.IsGenericType && Reversed.Contains(type.GetGenericTypeDefinition()))
                {
                    faults.Add($"{what} has the type {name}, whose order changes when it is read from JSON. Use a list.");
                }

                if (!JsonMembers.IsOfFramework(type) && type
                    .GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
                    .FirstOrDefault(property => property.SetMethod is not null && property.GetIndexParameters().Length == 0) is { } own)
                {
                    faults.Add(
                        $"{name}.{own.Name} would be lost, because JSON serializes only the elements of a collection. Use a record that "
                        + "contains the collection and the property.");
                }

                Check(json.ElementType!, $"an element of {name}", faults);
                break;
        }
    }

    private void CheckObject(JsonTypeInfo json, string what, List<string> faults, bool isDerived)
    {
        var (type, name) = (json.Type, TypeNames.Of(json.Type));
        if (JsonMembers.IsOfFramework(type) && !type.IsAssignableTo(typeof(ITuple)) && !IsPair(type))
        {
            faults.Add(
                $"{what} has the type {name}, a framework type that JSON cannot restore. Use a record with the values that you need.");
            return;
        }

        if (!isDerived)
        {
            CheckDerived(json, faults);
        }

        var fields = options.IncludeFields ? [] : type.GetFields(BindingFlags.Public | BindingFlags.Instance);
        foreach (var field in fields.Where(field => !HiddenFields.IsMarked(field)))
        {
            faults.Add($"{name}.{field.Name} is a field, and would be lost in JSON. Make it a property, or add [JsonInclude].");
        }

        foreach (var hidden in HiddenFields.LostOf(json))
        {
            faults.Add(
                $"{name}.{hidden} is not public, and would be lost in JSON. Expose its value through a property that JSON can set, or add "
                + "[JsonIgnore] if the value is not needed.");
        }

        foreach (var property in json.Properties.Where(property => property.Get is not null))
        {
            var member = property.AttributeProvider as PropertyInfo;
            if (member?.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always })
            {
                continue;
            }

            var isPopulated = property.ObjectCreationHandling == JsonObjectCreationHandling.Populate;
            if (property is { Set: null, AssociatedParameter: null } && !isPopulated && member is not null && IsStored(member))
            {
                faults.Add(
                    $"{name}.{member.Name} would be lost, because JSON cannot set it. Add a public set or init accessor, or a constructor "
                    + "parameter. In a struct, or in a class with several constructors, mark that constructor with [JsonConstructor]. If the "
                    + "constructor computes the value, add [JsonIgnore].");
            }
            else if (InitialValues.FaultOfPopulated(json, property) is { } fault)
            {
                faults.Add(
                    $"{name}.{member?.Name ?? property.Name} {fault}. Initialize the member as empty, or do not use "
                    + "JsonObjectCreationHandling.Populate.");
            }
            else if (property is { CustomConverter: null }
                && (property.Set is not null || property.AssociatedParameter is not null || isPopulated))
            {
                Check(property.PropertyType, $"{name}.{member?.Name ?? property.Name}", faults);
            }
        }
    }

    /// <summary>Derived types lose their own members, unless the attributes of their base give them names.</summary>
    private void CheckDerived(JsonTypeInfo json, List<string> faults)
    {
        var (type, name) = (json.Type, TypeNames.Of(json.Type));
        var known = json.PolymorphismOptions?.DerivedTypes.Where(derived => derived.TypeDiscriminator is not null)
            .Select(derived => derived.DerivedType).ToHashSet() ?? [];
        if (!type.IsSealed)
        {
            foreach (var missing in DerivedTypes.Of(type).Where(one => !known.Any(named => IsSame(named, one))))
            {
                faults.Add(DerivedTypes.FaultOf(missing, type));
            }
        }

        foreach (var derived in known.Where(derived => derived != type))
        {
            Check(derived, $"a derived type of {name}", faults, isDerived: true);
        }
    }

    /// <summary>Whether a type that a base names is one that derives from it; a generic one is named with some of its arguments.</summary>
    private static bool IsSame(Type named, Type derived) =>
        named == derived || (derived.ContainsGenericParameters && named.IsGenericType && named.GetGenericTypeDefinition() == derived);

    /// <summary>Whether the property has a field of its own, and isn't computed from others.</summary>
    private static bool IsStored(PropertyInfo property) => property.DeclaringType!.GetField(
        $"<{property.Name}>k__BackingField", BindingFlags.NonPublic | BindingFlags.Instance) is not null;

    private static bool IsPair(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
}
