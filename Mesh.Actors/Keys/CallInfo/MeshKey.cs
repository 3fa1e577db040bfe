namespace Mesh;

/// <summary>
/// The key of the current request. A typed service and its scoped or transient dependencies can take it in their constructors.
/// </summary>
/// <param name="Value">The key: 1 to 1,024 bytes of UTF-8.</param>
public sealed record MeshKey(string Value)
{
    /// <summary>Returns <see cref="Value"/>.</summary>
    public override string ToString() => Value;
}
