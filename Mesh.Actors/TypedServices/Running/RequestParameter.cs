namespace Mesh.TypedServices;

/// <summary>Classifies the constructor parameters that come from the request, and not from the service provider.</summary>
internal static class RequestParameter
{
    public static bool Is(Type type) => NeedsKeyedHost(type) || IdentifiesKey(type) || type == typeof(IMesh);

    /// <summary>Whether the type belongs to one key, so that the key's requests must run one at a time.</summary>
    public static bool NeedsKeyedHost(Type type) => StateParameters.IsState(type) || NeedsStore(type) || type == typeof(IEvents) || IsLive(type);

    public static bool NeedsStore(Type type) => type == typeof(IMessages) || type == typeof(IKeyActivation) || IsReminders(type)
        || CollectionParameter.IsCollection(type);

    /// <summary>Whether the type needs an <c>ActiveKey</c>.</summary>
    public static bool IsLive(Type type) => IsLocal(type) || IsTimers(type) || type == typeof(IKeyActivation);

    public static bool IdentifiesKey(Type type) => type == typeof(MeshKey) || IsGeneric(type, typeof(MeshRef<>));

    /// <summary>Whether the type argument must be the service's own contract.</summary>
    public static bool NamesOwnContract(Type type) => IsReminders(type) || IsTimers(type) || IsGeneric(type, typeof(MeshRef<>));

    public static bool IsReminders(Type type) => IsGeneric(type, typeof(IReminders<>));

    public static bool IsTimers(Type type) => IsGeneric(type, typeof(ITimers<>));

    public static bool IsLocal(Type type) => IsGeneric(type, typeof(ILocal<>));

    private static bool IsGeneric(Type type, Type definition) => type.IsGenericType && type.GetGenericTypeDefinition() == definition;
}
