using Mesh.Contracts;

namespace Mesh;

/// <summary>Identifies a keyed actor. Mesh passes this context to the actor before the first request.</summary>
/// <param name="Service">The service that the actor belongs to.</param>
/// <param name="Key">The actor's key.</param>
/// <param name="Term">See <see cref="Request.Term"/>.</param>
public readonly record struct ActivationContext(string Service, string Key, long Term)
{
    /// <summary>See <see cref="Request.Term"/>.</summary>
    public long Term { get => RunningCall.NoteTermRead(field); init; } = Term;
}
