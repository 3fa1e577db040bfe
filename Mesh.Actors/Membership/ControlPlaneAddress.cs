using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Creates the Akka address of a node's control plane.</summary>
internal static class ControlPlaneAddress
{
    /// <param name="system">The name of the actor system; the same for all nodes of a cluster.</param>
    /// <param name="node">The node.</param>
    /// <param name="tls">Whether the control plane uses TLS; the same for all nodes of a cluster.</param>
    public static string Of(string system, HostPort node, bool tls) => $"{(tls ? "akka.ssl.tcp" : "akka.tcp")}://{system}@{node}";
}
