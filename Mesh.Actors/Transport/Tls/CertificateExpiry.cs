using System.Security.Cryptography.X509Certificates;

namespace Mesh.Transport;

/// <summary>When a certificate that this node uses expires.</summary>
/// <param name="Use">Its purpose: one of <see cref="CertificateUse"/>.</param>
/// <param name="Name">The name that it was issued for.</param>
/// <param name="Until">End of its validity.</param>
internal sealed record CertificateExpiry(string Use, string Name, DateTimeOffset Until)
{
    /// <summary>Returns the expiry of a certificate.</summary>
    /// <param name="use">Its purpose.</param>
    /// <param name="certificate">The certificate.</param>
    /// <param name="name">The name that it was issued for; null for its common name.</param>
    public static CertificateExpiry Of(string use, X509Certificate2 certificate, string? name = null) => new(
        use,
        name ?? certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false),
        new(certificate.NotAfter.ToUniversalTime(), TimeSpan.Zero));
}

/// <summary>Purposes of certificates; both people and programs read these words.</summary>
internal static class CertificateUse
{
    /// <summary>Presented to this node's peers.</summary>
    public const string Node = "node";

    /// <summary>An authority that this node trusts.</summary>
    public const string Authority = "authority";

    /// <summary>Presented by the HTTP gateway.</summary>
    public const string Gateway = "gateway";
}

/// <summary>Provides certificates that expire. Thread-safe.</summary>
internal interface ICertificateSource
{
    /// <summary>The certificates in use.</summary>
    IEnumerable<CertificateExpiry> Certificates { get; }
}
