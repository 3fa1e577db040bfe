namespace Mesh.Primitives;

/// <summary>Tells a node's components that the node has exited.</summary>
internal interface INodeExit
{
    /// <summary>Raised with the reason for the exit. May be raised more than once.</summary>
    event Action<string>? Exited;
}
