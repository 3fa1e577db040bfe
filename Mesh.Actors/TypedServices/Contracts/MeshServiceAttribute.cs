namespace Mesh;

/// <summary>Makes an interface the contract of a service, which callers get from <see cref="IMesh.Get{T}(string)"/>.</summary>
/// <remarks>
/// Its methods return <see cref="Task"/> or <see cref="ValueTask"/>, with or without a result. The names of methods and parameters and the
/// JSON of their types are what nodes and HTTP clients exchange: renaming one is a change for all callers.
/// </remarks>
/// <param name="name">The service's name: 1 to 63 lower-case letters, digits and hyphens, a letter first.</param>
[AttributeUsage(AttributeTargets.Interface, Inherited = false)]
public sealed class MeshServiceAttribute(string name) : Attribute
{
    /// <summary>The service's name.</summary>
    public string Name { get; } = name;
}
