using System.Collections.Immutable;
using System.Net;
using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>Reads a node's certificates, and checks them against the node's configuration.</summary>
internal static class NodeCertificates
{
    /// <summary>Returns the identity, null without TLS; or all faults, and no identity.</summary>
    internal static (TlsIdentity? Identity, ImmutableArray<string> Faults) Read(TlsOptions tls, NodeOptions node, TimeProvider clock)
    {
        if (tls.Files is not { } files)
        {
            // A replica creates its own certificate.
            var isSafe = node.IsReplica || Loopback.Has(IPAddress.Parse(node.BindHostname));
            return (null, isSafe || tls.AllowsUnauthenticatedPeers ? [] : [ExplainOpenPorts(node)]);
        }

        if (TlsPlatform.Current.Validate(node) is { } unsupported)
        {
            return (null, [unsupported]);
        }

        var (material, fault) = TlsMaterial.Read(files);
        if (material is null)
        {
            return (null, [$"mesh.tls: {fault}"]);
        }

        var faults = FaultsOf(material, node, clock.GetUtcNow()).Select(found => $"mesh.tls: {files.Certificate}: {found}")
            .ToImmutableArray();
        return faults.IsEmpty ? (new TlsIdentity(files, material, clock), []) : (null, faults);
    }

    /// <summary>Returns the reasons why a node can't use its certificate.</summary>
    internal static IEnumerable<string> FaultsOf(TlsMaterial material, NodeOptions node, DateTimeOffset now)
    {
        if (PeerCheck.FaultOf(material.Own, material.Authorities, [Roles.Node], now) is { } fault)
        {
            // Peers trust no intermediate authority for being sent: a root may have others, which are not meant to admit nodes.
            var between = material.Context.IntermediateCertificates.FirstOrDefault(one => !material.Authorities.Contains(one));
            yield return $"{fault}. Other nodes would reject the certificate."
                + (between is null
                    ? string.Empty
                    : $" Add its issuer, {between.Subject}, to the trusted certificate authorities of all nodes.");
        }

        if (!material.Subject.Allows(node.Name))
        {
            yield return $"the certificate is for {material.Subject}; it must be for {node.Name} (mesh.node.name).";
        }

        foreach (var role in node.Roles.Where(role => !material.Subject.HasAny(role)))
        {
            yield return $"the certificate does not have the role {role}, which mesh.node.roles lists. "
                + "Create a certificate with that role, or remove the role.";
        }
    }

    private static string ExplainOpenPorts(NodeOptions node) =>
        $"mesh.tls is not configured, but the ports between nodes listen on {node.BindHostname} (mesh.node.hostname, "
        + "mesh.node.bind-hostname), so anyone who can reach them could join the cluster. Choose a remedy: create certificates with "
        + $"`pbm certs init -d certs` and `pbm certs node {node.Name} -d certs`, and set MESH_TLS_DIRECTORY=certs; use replica mode "
        + "(MESH_CLUSTER_POSTGRES without seeds), which needs no certificate files; or listen on 127.0.0.1 (MESH_HOSTNAME=127.0.0.1). "
        + "If only the nodes can reach these ports, you can set mesh.tls.allow-unauthenticated-peers = on "
        + "(MESH_TLS_ALLOW_UNAUTHENTICATED_PEERS=on).";
}
