namespace Mesh;

/// <summary>
/// Marks an interface as the contract of a typed service. Callers obtain a proxy for the contract from <see cref="IMesh.Get{T}(string)"/>.
/// </summary>
/// <remarks>
/// The methods of a contract return <see cref="Task"/> or <see cref="ValueTask"/>, with or without a result. A read-only method can also
/// return an <see cref="IAsyncEnumerable{T}"/>. Nodes and HTTP clients exchange the names of methods and parameters, and the JSON of their
/// types. Renaming any of these affects all callers.
/// </remarks>
/// <param name="name">The name of the service: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
[AttributeUsage(AttributeTargets.Interface, Inherited = false)]
public sealed class MeshServiceAttribute(string name) : Attribute
{
    /// <summary>The name of the service.</summary>
    public string Name { get; } = name;
}
