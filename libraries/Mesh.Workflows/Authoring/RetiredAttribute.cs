namespace Mesh.Workflows;

/// <summary>
/// Declares that a workflow no longer asks for an operation that its instances may have recorded, or asks for it later. Without this
/// attribute such instances are blocked, because Mesh cannot tell a removed step from a renamed one, which would run twice.
/// </summary>
/// <param name="name">The name of the operation. A <c>*</c> stands for any text.</param>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class RetiredAttribute(string name) : Attribute
{
    /// <summary>The name of the operation.</summary>
    public string Name { get; } = name;
}
