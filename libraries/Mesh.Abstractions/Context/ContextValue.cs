namespace Mesh.Contracts;

/// <summary>One serialized value of a <see cref="RequestContext"/>.</summary>
/// <param name="name">The name under which its type is registered.</param>
/// <param name="identifiesCaller">Whether the value is part of the caller's identity.</param>
/// <param name="json">The value.</param>
internal sealed class ContextValue(string name, bool identifiesCaller, byte[] json)
{
    public string Name => name;

    public bool IdentifiesCaller => identifiesCaller;

    public ReadOnlySpan<byte> Json => json;

    /// <summary>The deserialized value, if it is immutable and has been read before.</summary>
    public object? Shared { get; set; }
}
