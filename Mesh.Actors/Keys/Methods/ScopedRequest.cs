namespace Mesh.Keys;

/// <summary>Gives the dependencies of a service the same key, state and calling context as the service's constructor. Thread-safe.</summary>
/// <param name="instances">Creates the values of the service's parameters.</param>
/// <param name="call">The call.</param>
/// <param name="mesh">The request's calling context; null for a stream, which outlives the deadline of its request.</param>
internal sealed class ScopedRequest(ServiceInstances instances, MethodContext call, RequestMesh? mesh) : IRequestServices
{
    private volatile bool _hasEnded;
    private RequestMesh? _scopedMesh;

    /// <inheritdoc cref="UnitOfWork.Scope"/>
    public CallScope? SharedScope { get; set; }

    /// <inheritdoc/>
    public bool Declares(Type type) => instances.Class.Declares(type);

    /// <inheritdoc/>
    public object? Find(Type type) => type == typeof(IMesh) ? FindMesh() : instances.GetContainerFactory(type)(call);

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
