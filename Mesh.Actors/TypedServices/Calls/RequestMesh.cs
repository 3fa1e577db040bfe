using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>The <see cref="IMesh"/> injected into a service: its calls end by the deadline of the current request.</summary>
/// <param name="client">Sends them.</param>
/// <param name="until">That deadline, as monotonic time.</param>
/// <param name="request">That request, if it may run again; null for none.</param>
internal sealed class RequestMesh(TypedClient client, TimeSpan until, CallingRequest? request = null) : IMesh
{
    private volatile bool _isDetached;

    /// <summary>Whether further calls are independent of the request.</summary>
    public bool IsDetached => _isDetached;

    /// <summary>The deadline, as monotonic time.</summary>
    public TimeSpan Until => until;

    /// <summary>The request, if it may run again.</summary>
    public CallingRequest? Request => request;

    /// <summary>Returns an object for the same request that can be detached separately.</summary>
    public RequestMesh Copy() => new(client, until, request);

    public void Detach() => _isDetached = true;

    public T Get<T>(string key)
        where T : class => client.Get<T>(key, default, this);

    public T Get<T>(string key, RequestOptions options)
        where T : class => client.Get<T>(key, options, this);

    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, CancellationToken cancellation = default)
        where T : notnull => client.Listen<T>(key, cancellation);

    public IAsyncEnumerable<MeshEvent<T>> Listen<T>(string key, TopicListenOptions options, CancellationToken cancellation)
        where T : notnull => client.Listen<T>(key, options, cancellation);

    public IAsyncEnumerable<MeshEvent<T>> ListenAfter<T>(string key, long after, CancellationToken cancellation = default)
        where T : notnull => client.ListenAfter<T>(key, after, cancellation);
}
