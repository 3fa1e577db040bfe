using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>The call that opened a stream. Filters check only that call, so only the same caller can read further pages.</summary>
/// <param name="Method">The method.</param>
/// <param name="Key">The key.</param>
/// <param name="Caller">The caller's identity; empty for none.</param>
/// <param name="Context">The context, which lasts as long as the stream; null for none.</param>
internal sealed record StreamOrigin(PreparedMethod Method, string? Key, Guid Caller, AmbientContext? Context)
{
    /// <summary>Passes a failure of the stream through the filters; null without filters.</summary>
    public FailedStreamCall? OnFailure { get; init; }

    public bool Allows(in Request request) => request.Key == Key && request.CallerIdentity == Caller;
}
