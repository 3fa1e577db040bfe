namespace Mesh.Identity;

/// <summary>The certificate roles that Mesh knows; operators can define others.</summary>
public static class Roles
{
    /// <summary>A node: may use the data plane and the control plane, and pbm as an operator.</summary>
    public const string Node = "node";

    /// <summary>May run every pbm command.</summary>
    public const string Operator = "operator";

    /// <summary>May run the pbm commands that change nothing.</summary>
    public const string Viewer = "viewer";
}
