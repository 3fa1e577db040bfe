namespace Mesh;

/// <summary>A fake <see cref="IMeshOperation"/> for unit tests that create a service with <c>new</c>.</summary>
/// <remarks>Two calls with the same <see cref="Id"/> are two attempts of one operation. Change the ID to begin another operation.</remarks>
public sealed class FakeOperation : IMeshOperation
{
    /// <summary>Gets or sets the ID. Each new fake has a different ID.</summary>
    public string? Id { get; set; } = Guid.NewGuid().ToString("N");

    /// <inheritdoc/>
    public MeshCallKind Kind { get; set; }

    /// <inheritdoc/>
    public DateTimeOffset? DueTime { get; set; }
}
