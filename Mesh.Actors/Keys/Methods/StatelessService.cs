namespace Mesh.Keys;

/// <summary>Hosts a service without state: its requests run at the same time.</summary>
internal sealed class StatelessService<TContract, TService>(TypedService service) : IServiceHandler, ITypedHost
{
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
        service.HandleAsync(request, state: null, cancellationToken);
}
