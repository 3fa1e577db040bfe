namespace Mesh.TypedServices;

/// <summary>An attribute that hides methods from HTTP callers, unless the method or its contract has another attribute.</summary>
internal interface IInternalUnless
{
    /// <summary>The type of the other attribute; null if nothing is hidden.</summary>
    Type? Permission { get; }
}

/// <summary>
/// Hides the methods of one of Mesh's interfaces from HTTP callers, unless the contract that extends it has an attribute.
/// </summary>
/// <param name="permission">The type of that attribute.</param>
[AttributeUsage(AttributeTargets.Interface)]
internal sealed class InternalUnlessAttribute(Type permission) : Attribute, IInternalUnless
{
    public Type Permission => permission;
}
