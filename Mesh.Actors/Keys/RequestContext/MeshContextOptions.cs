namespace Mesh;

/// <summary>The settings of a type in the request context.</summary>
/// <remarks>
/// <para>
/// A context can have 4 KiB after compression, which is about 500 short role names or 100 GUIDs. Beyond that, <c>WithContext</c>
/// throws, and an endpoint answers with status 413.
/// </para>
/// </remarks>
public sealed class MeshContextOptions
{
    /// <summary>
    /// The name under which values are sent and stored: 1 to 63 lowercase letters, digits and hyphens, starting with a letter. The default
    /// is the type's name in kebab case. If you rename the type, set its old name here.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>
    /// Whether the value is part of the caller's identity. The default is true. Set it to false for a value that can differ between the
    /// attempts of one request, such as a correlation ID.
    /// </summary>
    /// <remarks>
    /// A repeated request ID gets the stored reply only if the identity is the same. A node that does not register the type rejects a
    /// call with an identifying value, and passes other values on.
    /// </remarks>
    public bool IdentifiesCaller { get; set; } = true;
}
