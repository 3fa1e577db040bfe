namespace Mesh;

/// <summary>The key that a typed service works for: a parameter of its constructor, and of the scoped services that it takes.</summary>
/// <param name="Value">1 to 1,024 bytes of UTF-8.</param>
public sealed record MeshKey(string Value)
{
    /// <summary>Returns the key itself.</summary>
    public override string ToString() => Value;
}
