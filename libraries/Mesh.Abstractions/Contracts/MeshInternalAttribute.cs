namespace Mesh;

/// <summary>
/// Hides a method of a contract, or all of its methods, from HTTP callers and from the OpenAPI document. Code in the cluster, messages,
/// reminders, timers and events can still call the method.
/// </summary>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Method, Inherited = false)]
public sealed class MeshInternalAttribute : Attribute;
