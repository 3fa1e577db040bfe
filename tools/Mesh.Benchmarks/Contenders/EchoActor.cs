namespace Mesh.Benchmarks.Contenders;

/// <summary>Returns the payload; one actor for each key.</summary>
internal sealed class EchoActor : KeyedActor
{
    /// <inheritdoc/>
    protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
        new(Reply.With(request.Payload));
}
