namespace Mesh.Inspection;

/// <summary>What an argument's value names, so that the node can list the possible values.</summary>
/// <remarks>Kinds are sent as strings; a node has no completions for a kind that it does not know.</remarks>
public static class ValueKinds
{
    /// <summary>A service that some member offers.</summary>
    public const string Service = "service";

    /// <summary>A method of the typed service that is given before it.</summary>
    public const string Method = "method";

    /// <summary>An HTTP service that requests are forwarded to.</summary>
    public const string Upstream = "upstream";

    /// <summary>A member's name.</summary>
    public const string Node = "node";

    /// <summary>A member's address, as <c>host:port</c>.</summary>
    public const string Address = "address";
}
