using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>The call that opened a stream. Filters check only that call, so only the same caller can read further pages.</summary>
/// <param name="FindAnswer">Returns the reply for an exception that is a regular answer of the method; null for a failure.</param>
/// <param name="Key">The key.</param>
/// <param name="Caller">The caller's identity; empty for none.</param>
/// <param name="Context">The context, which lasts as long as the stream; null for none.</param>
internal sealed record StreamOrigin(Func<MeshException, Reply?> FindAnswer, string? Key, Guid Caller, AmbientContext? Context)
{
    /// <summary>Passes a failure of the stream through the filters; null without filters.</summary>
    public FailedStreamCall? OnFailure { get; init; }

    public bool Allows(in Request request) => request.Key == Key && request.CallerIdentity == Caller;
}
