namespace Mesh.Inspection;

/// <summary>Defines the kinds of argument values that a node can list for tab completion.</summary>
/// <remarks>Kinds are sent as strings. A node returns no completions for an unknown kind.</remarks>
public static class ValueKinds
{
    /// <summary>The name of a service that a member offers.</summary>
    public const string Service = "service";

    /// <summary>The name of a method of the typed service that appears earlier on the command line.</summary>
    public const string Method = "method";

    /// <summary>The name of an upstream, which is an HTTP service that requests are forwarded to.</summary>
    public const string Upstream = "upstream";

    /// <summary>The name of a member.</summary>
    public const string Node = "node";

    /// <summary>The address of a member, as <c>host:port</c>.</summary>
    public const string Address = "address";
}
