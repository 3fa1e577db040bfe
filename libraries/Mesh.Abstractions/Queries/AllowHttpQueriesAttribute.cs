namespace Mesh;

/// <summary>Lets HTTP callers and <c>Mesh.Client</c> query the keys of a service. Put it on the contract or on the service class.</summary>
/// <remarks>
/// A query returns the whole state of each key, including members that no method returns. At a gateway, the caller needs the scope
/// <c>mesh.query:SERVICE</c>. Incoming filters see the query with <see cref="MeshCallKind.Query"/>.
/// </remarks>
[AttributeUsage(AttributeTargets.Interface | AttributeTargets.Class)]
public sealed class AllowHttpQueriesAttribute : Attribute;
