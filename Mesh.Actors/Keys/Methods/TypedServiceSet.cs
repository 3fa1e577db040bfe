using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The typed services of this node, with their contracts. The documentation of the HTTP API describes these services.</summary>
/// <param name="services">The services.</param>
/// <param name="json">JSON options for their types; null for the default.</param>
internal sealed class TypedServiceSet(IEnumerable<TypedService> services, JsonSerializerOptions? json = null)
{
    private readonly FrozenDictionary<string, TypedService> _byName = services.ToFrozenDictionary(service => service.Contract.Name);

    /// <summary>JSON options for the types of contracts.</summary>
    public JsonSerializerOptions Json { get; } = json ?? ContractJson.Options;

    /// <summary>All contracts, by the services' names.</summary>
    public ImmutableArray<ServiceContract> Contracts =>
        [.. _byName.Values.Select(service => service.Contract).OrderBy(contract => contract.Name, StringComparer.Ordinal)];

    public IEnumerable<TypedService> All => _byName.Values;

    /// <summary>Finds a service by name; null if it has no contract, or this node doesn't offer it.</summary>
    public TypedService? Find(string name) => _byName.GetValueOrDefault(name);
}
