namespace Mesh.Benchmarks.Contenders;

/// <summary>Returns the payload immediately.</summary>
internal sealed class EchoHandler : IServiceHandler
{
    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.With(request.Payload));
}
