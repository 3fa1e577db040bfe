namespace Mesh.Node.Services;

/// <summary>Returns the payload of the request: for trying out routes and measuring them.</summary>
internal sealed class Echo : IServiceHandler
{
    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
        new(Reply.With(request.Payload));
}
