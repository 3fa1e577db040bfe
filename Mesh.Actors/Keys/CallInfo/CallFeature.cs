using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Provides the key of a call, and the <see cref="IMesh"/> for calls to other services.</summary>
internal sealed class CallFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(MeshKey), ServiceNeeds.Key, BindKey) { ActsOnlyThroughCommit = true },
        new(typeof(MeshRef<>), ServiceNeeds.Key, BindReference) { ActsOnlyThroughCommit = true, NamesOwnContract = true },
        new(typeof(IMesh), ServiceNeeds.Calls, _ => (in call) => call.Mesh),
    ];

    /// <summary>Returns a key as a <see cref="MeshKey"/> or as a reference to the service; null for any other type of parameter.</summary>
    public static object? FindKeyParameter(ServiceContract contract, Type type, string key)
    {
        if (type == typeof(MeshKey))
        {
            return new MeshKey(key);
        }

        return IsOwnReference(contract, type) ? Activator.CreateInstance(type, contract.Name, key) : null;
    }

    private static ParameterFactory BindKey(ParameterSite site) => (in call) => call.Key is null ? null : new MeshKey(call.Key);

    private static ParameterFactory BindReference(ParameterSite site) => IsOwnReference(site.Contract, site.Type)
        ? (in call) => call.Key is null ? null : Activator.CreateInstance(site.Type, site.Contract.Name, call.Key)
        : (in call) => null;

    private static bool IsOwnReference(ServiceContract contract, Type type) => type.IsConstructedGenericType
        && type.GetGenericTypeDefinition() == typeof(MeshRef<>)
        && type.GenericTypeArguments[0] == contract.Type;
}
