using System.Collections.Immutable;
using System.Collections.ObjectModel;
using Newtonsoft.Json.Serialization;

namespace Mesh.Transport;

/// <summary>Omits the <c>$id</c> of read-only dictionaries. Akka.NET writes it, but Newtonsoft.Json cannot read such a dictionary.</summary>
internal sealed class ReadOnlyDictionaryResolver(IContractResolver inner) : IContractResolver
{
    private static readonly Type[] ReadOnly = [typeof(ImmutableDictionary<,>), typeof(ImmutableSortedDictionary<,>), typeof(ReadOnlyDictionary<,>)];

    public JsonContract ResolveContract(Type type)
    {
        var contract = inner.ResolveContract(type);
        if (contract is JsonDictionaryContract && type.IsGenericType && ReadOnly.Contains(type.GetGenericTypeDefinition()))
        {
            contract.IsReference = false;
        }

        return contract;
    }
}
