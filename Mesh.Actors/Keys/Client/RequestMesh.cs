using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The <see cref="IMesh"/> that a service receives. Its calls end by the deadline of the current request.</summary>
/// <param name="client">Sends the calls.</param>
/// <param name="deadline">The request's deadline, as monotonic time.</param>
/// <param name="request">The request, if it may run again; otherwise null.</param>
internal sealed class RequestMesh(TypedClient client, TimeSpan deadline, CallingRequest? request = null) : DelegatingMesh(client)
{
    private volatile bool _isDetached;

    /// <summary>The request, if it may run again.</summary>
    public CallingRequest? Request => request;

    private TypedClient Client => (TypedClient)Inner;

    /// <summary>Returns an object for the same request that can be detached separately.</summary>
    public RequestMesh Copy() => new(Client, deadline, request);

    /// <summary>Makes further calls independent of the request.</summary>
    public void Detach() => _isDetached = true;

    public override ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken)
    {
        if (!_isDetached)
        {
            RunningCall.Own?.Part?.OnCalling(service);
        }

        var nested = _isDetached ? options : Client.LimitDeadline(options with { Caller = request }, deadline);
        return Client.SendAsync(service, key, payload, nested, cancellationToken);
    }

    public override ValueTask<RequestResult> SendQueryAsync(
        string service, ReadOnlyMemory<byte> query, RequestOptions options, CancellationToken cancellationToken) =>
        Client.SendQueryAsync(service, query, _isDetached ? options : Client.LimitDeadline(options, deadline), cancellationToken);
}
