namespace Mesh.TypedServices;

/// <summary>Gives the dependencies of a service the same key, state and calling context as the service's constructor. Thread-safe.</summary>
/// <param name="service">The service.</param>
/// <param name="key">The request's key; null for none.</param>
/// <param name="state">The state of the key; null for a service without state.</param>
/// <param name="mesh">The request's calling context; null for a stream, which outlives the deadline of its request.</param>
internal sealed class ScopedRequest(ServiceClass service, string? key, RequestState? state, RequestMesh? mesh) : IRequestServices
{
    private volatile bool _hasEnded;
    private RequestMesh? _scopedMesh;

    /// <inheritdoc/>
    public bool Declares(Type type) => service.RequestTypes.Contains(type);

    /// <inheritdoc/>
    public object? Find(Type type)
    {
        if (RequestParameter.IdentifiesKey(type))
        {
            return key is null ? null : service.FindKeyParameter(type, key);
        }

        if (type == typeof(IMesh))
        {
            return FindMesh();
        }

        service.ThrowIfUndeclared(type);
        return CollectionParameter.IsCollection(type)
            ? service.GetCollection(type).Create((RequestCollections)state!.Of(typeof(RequestCollections)))
            : state!.Of(type);
    }

    /// <summary>Detaches the scope's <see cref="IMesh"/> from the request, because a dependency may keep it for background work.</summary>
    public void End()
    {
        _hasEnded = true;
        Volatile.Read(ref _scopedMesh)?.Detach();
    }

    private RequestMesh? FindMesh()
    {
        if (mesh is null || _hasEnded)
        {
            return null;
        }

        if (_scopedMesh is null)
        {
            Interlocked.CompareExchange(ref _scopedMesh, mesh.Copy(), null);
        }

        return _scopedMesh;
    }
}
