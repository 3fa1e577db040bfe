namespace Mesh;

/// <summary>Names the collection of an <see cref="IStateMap{TKey, TValue}"/> parameter. Without this attribute, the name is <c>default</c>.</summary>
/// <remarks>Entries are stored under this name. If you change the name, the service no longer sees the existing entries.</remarks>
/// <param name="name">The name: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class MeshCollectionAttribute(string name) : Attribute
{
    /// <summary>The collection's name.</summary>
    public string Name => name;
}
