namespace Mesh.TypedServices;

/// <summary>
/// Hides the methods of one of Mesh's interfaces from HTTP callers, unless the contract that extends it has an attribute.
/// </summary>
/// <param name="permission">The type of that attribute.</param>
[AttributeUsage(AttributeTargets.Interface)]
internal sealed class InternalUnlessAttribute(Type permission) : Attribute
{
    public Type Permission => permission;
}
