using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Mesh.Transport;

/// <summary>Finds all types that the entries of <see cref="MeshBuilder.AllowMessages"/> stand for.</summary>
internal sealed class MessageTypeSearch
{
    /// <summary>Ends the search in a generic type whose members have ever longer type arguments.</summary>
    private const int MaxFaults = 50;

    /// <summary>The values that a member of type <see cref="object"/> can hold without an entry.</summary>
    private static readonly Type[] BasicTypes =
    [
        typeof(object), typeof(string), typeof(bool), typeof(byte), typeof(int), typeof(long), typeof(float), typeof(double), typeof(decimal),
        typeof(Guid), typeof(DateTime), typeof(IActorRef), typeof(ActorRefBase), typeof(Nobody), typeof(ActorPath), typeof(Address),
    ];

    private static readonly Type[] Collections =
    [
        typeof(List<>), typeof(HashSet<>), typeof(SortedSet<>), typeof(Queue<>), typeof(Stack<>), typeof(LinkedList<>), typeof(Collection<>),
        typeof(ReadOnlyCollection<>), typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(ImmutableHashSet<>),
        typeof(ImmutableSortedSet<>), typeof(ImmutableQueue<>), typeof(ImmutableStack<>),
    ];

    private static readonly Type[] Dictionaries =
    [
        typeof(Dictionary<,>), typeof(SortedDictionary<,>), typeof(SortedList<,>), typeof(ConcurrentDictionary<,>),
        typeof(ReadOnlyDictionary<,>), typeof(ImmutableDictionary<,>), typeof(ImmutableSortedDictionary<,>),
    ];

    private readonly DefaultContractResolver _contracts = new();
    private readonly HashSet<Type> _declared = [];
    private readonly HashSet<Type> _containers = [];
    private readonly List<string> _faults = [];

    /// <summary>Returns the allowed types, and an error for each entry or member that cannot be allowed.</summary>
    public static (ImmutableArray<Type> Types, ImmutableArray<string> Faults) Run(IEnumerable<Type> entries)
    {
        var search = new MessageTypeSearch();
        foreach (var entry in entries.Distinct())
        {
            if (MessageTypeRules.ValidateEntry(entry) is { } fault)
            {
                search._faults.Add($"AllowMessages cannot allow {entry}: {fault}");
                continue;
            }

            search.Add(entry, entry.ToString());
        }

        Array.ForEach(BasicTypes, type => search.Add(type, type.ToString()));
        return ([.. search._declared.Union(search._containers)], [.. search._faults.Distinct()]);
    }

    private void Add(Type? type, string origin)
    {
        if (type is null || _declared.Contains(type) || _faults.Count >= MaxFaults)
        {
            return;
        }

        if (MessageTypeRules.FindDanger(type) is { } danger)
        {
            _faults.Add($"AllowMessages cannot allow {origin}: the type {type} {danger}. Replace that type with data. If a message never "
                + "leaves its node, implement INoSerializationVerificationNeeded in it, and do not list it.");
            return;
        }

        _declared.Add(type);
        _containers.UnionWith([type.MakeArrayType(), .. Collections.Select(collection => collection.MakeGenericType(type))]);
        Array.ForEach(type.GenericTypeArguments, argument => Add(argument, origin));
        foreach (var subtype in MessageTypeRules.FindSubtypes(type))
        {
            Add(subtype, subtype.ToString());
        }

        try
        {
            AddContents(type, origin);
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException)
        {
            _faults.Add($"AllowMessages cannot allow {origin}, because Newtonsoft.Json cannot serialize {type}: {exception.Message}");
        }
    }

    private void AddContents(Type type, string origin)
    {
        if (type.IsAssignableTo(typeof(ISurrogated)))
        {
            var nested = type.GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic);
            foreach (var surrogate in nested.Where(other => other.IsAssignableTo(typeof(ISurrogate)) && !other.ContainsGenericParameters))
            {
                Add(surrogate, origin);
            }

            return;
        }

        switch (_contracts.ResolveContract(type))
        {
            case JsonArrayContract array:
                Add(array.CollectionItemType, origin);
                break;
            case JsonDictionaryContract { DictionaryKeyType: { } key, DictionaryValueType: { } value }:
                Add(key, origin);
                Add(value, origin);
                _containers.UnionWith(Dictionaries.Select(dictionary => dictionary.MakeGenericType(key, value)));
                break;
            case JsonObjectContract { Converter: null } when type.IsDefined(typeof(UnionAttribute), inherit: false):
                _faults.Add($"AllowMessages cannot allow {origin}: Newtonsoft.Json would read the union {type} without its value. Use a "
                    + "closed record with a derived record for each case.");
                break;
            case JsonObjectContract contract:
                // A message can also set a constructor parameter that has no property.
                foreach (var member in contract.Properties.Concat(contract.CreatorParameters).Where(member => !member.Ignored))
                {
                    Add(member.PropertyType, $"{type}.{member.UnderlyingName}");
                }

                break;
        }
    }
}
