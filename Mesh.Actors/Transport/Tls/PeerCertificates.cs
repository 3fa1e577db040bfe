using Mesh.Identity;

namespace Mesh.Transport;

/// <summary>The certificates used between nodes, as last read; none without TLS.</summary>
internal sealed class PeerCertificates(TlsIdentity? identity) : ICertificateSource
{
    /// <inheritdoc/>
    public IEnumerable<CertificateExpiry> Certificates => identity?.Current is { } material
        ?
        [
            CertificateExpiry.Of(CertificateUse.Node, material.Own, $"{material.Subject}"),
            .. material.Authorities.Select(authority => CertificateExpiry.Of(CertificateUse.Authority, authority)),
        ]
        : [];
}
