namespace Mesh;

/// <summary>Marks a method of a contract that changes nothing.</summary>
/// <remarks>
/// <para>
/// Its calls may be repeated on another node. In a service with state they wait for no other call of their key: they see the state that the
/// last finished call left, and can't change it.
/// </para>
/// <para>
/// Where it collides with the attribute of <c>System.ComponentModel</c>, add <c>using ReadOnlyAttribute = Mesh.ReadOnlyAttribute;</c>.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ReadOnlyAttribute : Attribute;
