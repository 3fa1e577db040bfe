namespace Mesh.Keys;

/// <summary>
/// Marks a generic class that hosts a typed service. Its type arguments are the contract, the service's class and, if it has one, the
/// state.
/// </summary>
internal interface ITypedHost;
