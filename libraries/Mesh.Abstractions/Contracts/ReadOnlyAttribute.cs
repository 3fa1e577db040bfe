namespace Mesh;

/// <summary>Marks a method of a contract as read-only.</summary>
/// <remarks>
/// <para>
/// Mesh may retry a read-only call on another node. In a service with state, a read-only call does not wait for other calls to its key. The
/// call sees the state after the last completed call, and cannot change that state.
/// </para>
/// <para>
/// If the name conflicts with the attribute in <c>System.ComponentModel</c>, add <c>using ReadOnlyAttribute = Mesh.ReadOnlyAttribute;</c>.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ReadOnlyAttribute : Attribute;
