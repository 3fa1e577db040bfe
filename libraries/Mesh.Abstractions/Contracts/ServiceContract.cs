using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace Mesh.TypedServices;

/// <summary>What an interface with <see cref="MeshServiceAttribute"/> promises. Without faults, and immutable.</summary>
internal sealed class ServiceContract
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ConcurrentDictionary<Type, ContractReading>> Known = [];

    private readonly FrozenDictionary<string, ContractMethod>.AlternateLookup<ReadOnlySpan<char>> _byName;

    public ServiceContract(string name, Type type, ImmutableArray<ContractMethod> methods, JsonSerializerOptions json)
    {
        methods = [.. methods.Select((method, index) => method with { Index = index })];
        (Name, Type, Methods, Json) = (name, type, methods, json);
        _byName = methods
            .SelectMany(method => method.Names.Select(alias => (alias, method)))
            .ToFrozenDictionary(one => one.alias, one => one.method, StringComparer.OrdinalIgnoreCase)
            .GetAlternateLookup<ReadOnlySpan<char>>();
    }

    /// <summary>The service's name.</summary>
    public string Name { get; }

    /// <summary>The interface.</summary>
    public Type Type { get; }

    /// <summary>Its methods with the inherited ones, sorted by name.</summary>
    public ImmutableArray<ContractMethod> Methods { get; }

    /// <summary>JSON options for its types.</summary>
    public JsonSerializerOptions Json { get; }

    /// <summary>Whether one of its methods takes events.</summary>
    public bool TakesEvents => Methods.Any(method => method.On is not null);

    /// <summary>Reads an interface, once for each process.</summary>
    /// <param name="type">The interface.</param>
    /// <param name="json">JSON options for its types; null for the default.</param>
    public static ContractReading Of(Type type, JsonSerializerOptions? json = null)
    {
        json ??= ContractJson.Options;
        return Known.GetOrCreateValue(json).GetOrAdd(type, ContractReader.Read, json);
    }

    /// <summary>Returns the same contract for a service with another name.</summary>
    public ServiceContract WithName(string name) => new(name, Type, Methods, Json);

    /// <summary>Adds the methods of another contract, with a dollar sign before their names. HTTP callers cannot use them.</summary>
    public ServiceContract WithSystemMethods(ServiceContract other)
    {
        var added = other.Methods.Select(method =>
            new ContractMethod($"${method.Name}", [$"${method.Name}"], method.Info, method.IsReadOnly, method.Parameters, method.Cancellation, method.ResultType)
            {
                Json = Json,
                IsInternal = true,
                Attributes = method.Attributes,
            });
        return new(Name, Type, [.. Methods, .. added], Json);
    }

    /// <summary>Finds a method by one of its names; null for none.</summary>
    public ContractMethod? Find(ReadOnlySpan<char> name) => _byName.TryGetValue(name, out var method) ? method : null;

    /// <summary>Finds the method for the events of a topic; null for none.</summary>
    public ContractMethod? FindOn(string topic) => Methods.FirstOrDefault(method => method.On?.Topic.Name == topic);

    /// <summary>Finds a method by the name in a call; null for none. Most callers send the first of its names.</summary>
    public ContractMethod? Find(ReadOnlySpan<byte> name)
    {
        foreach (var method in Methods)
        {
            if (name.SequenceEqual(method.NameBytes.Span))
            {
                return method;
            }
        }

        return Find(Encoding.UTF8.GetString(name));
    }
}

/// <summary>An interface that was read: a contract, or every reason why it is none.</summary>
/// <param name="Contract">Null if there are faults.</param>
/// <param name="Faults">A sentence for each, which names the method or member.</param>
internal sealed record ContractReading(ServiceContract? Contract, ImmutableArray<string> Faults);
