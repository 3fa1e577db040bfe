namespace Mesh;

/// <summary>A fake <see cref="IKeyActivation"/> for unit tests that create a service with <c>new</c>.</summary>
public sealed class FakeKeyActivation : IKeyActivation
{
    /// <inheritdoc/>
    public bool KeepActive { get; set; }
}
