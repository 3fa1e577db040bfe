using Mesh.Identity;

namespace Mesh.Configuration;

/// <summary>The settings for TLS between nodes and for <c>pbm</c> (<c>mesh.tls</c>).</summary>
/// <param name="Files">The certificate files, or null if TLS is disabled.</param>
/// <param name="Reload">How often the node checks the files for changes.</param>
/// <param name="WarnBefore">How long before a certificate expires the node starts to log warnings.</param>
internal sealed record TlsOptions(TlsFiles? Files, TimeSpan Reload, TimeSpan WarnBefore)
{
    /// <summary>Whether a node in seed mode may listen beyond loopback without TLS.</summary>
    public bool AllowsUnauthenticatedPeers { get; init; }
}
