namespace Mesh.Identity;

/// <summary>Defines the built-in certificate roles. Operators can define additional roles.</summary>
public static class Roles
{
    /// <summary>The role of a node. A node may use the data plane and the control plane, and may use <c>pbm</c> as an operator.</summary>
    public const string Node = "node";

    /// <summary>The role that may run every <c>pbm</c> command.</summary>
    public const string Operator = "operator";

    /// <summary>The role that may run read-only <c>pbm</c> commands.</summary>
    public const string Viewer = "viewer";
}
