namespace Mesh.TypedServices;

/// <summary>Provides the key of a call, and the <see cref="IMesh"/> for calls to other services.</summary>
internal sealed class CallFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(MeshKey), ServiceNeeds.Key, BindKey) { ActsOnlyThroughCommit = true },
        new(typeof(MeshRef<>), ServiceNeeds.Key, BindKey) { ActsOnlyThroughCommit = true, NamesOwnContract = true },
        new(typeof(IMesh), ServiceNeeds.Calls, _ => (in call) => call.Mesh),
    ];

    /// <summary>Returns a key as a <see cref="MeshKey"/> or as a reference to the service; null for any other type of parameter.</summary>
    public static object? FindKeyParameter(ServiceContract contract, Type type, string key)
    {
        if (type == typeof(MeshKey))
        {
            return new MeshKey(key);
        }

        var isOwnReference = type.IsConstructedGenericType
            && type.GetGenericTypeDefinition() == typeof(MeshRef<>)
            && type.GenericTypeArguments[0] == contract.Type;
        return isOwnReference ? Activator.CreateInstance(type, contract.Name, key) : null;
    }

    private static ParameterFactory BindKey(ParameterSite site) =>
        (in call) => call.Key is null ? null : FindKeyParameter(site.Contract, site.Type, call.Key);
}
