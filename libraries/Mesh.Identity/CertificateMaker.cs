using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Creates a private certificate authority and the certificates that it signs. They use ECDSA with P-256 and SHA-256 (RFC 5280, RFC 5480).
/// </summary>
internal static class CertificateMaker
{
    // Certificates are valid from earlier on, because the clocks of two machines differ; by an hour as with Let's Encrypt.
    private static readonly TimeSpan ClockSkew = TimeSpan.FromHours(1);

    private static readonly OidCollection ServerAndClient = [new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")];

    /// <summary>Creates a certificate authority with its private key.</summary>
    /// <param name="name">The common name of the authority.</param>
    /// <param name="now">The current time.</param>
    /// <param name="lifetime">The validity period.</param>
    public static X509Certificate2 Authority(string name, DateTimeOffset now, TimeSpan lifetime)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(NameOf(name), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, hasPathLengthConstraint: true, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        var identifier = new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false);
        request.CertificateExtensions.Add(identifier);
        return request.CreateSelfSigned(now - ClockSkew, now + lifetime);
    }

    /// <summary>Issues a certificate with its private key.</summary>
    /// <param name="authority">The authority that signs the certificate. It must include its private key.</param>
    /// <param name="subject">The name and roles that the certificate is issued for.</param>
    /// <param name="hosts">Additional DNS names and IP addresses of the certificate, for clients other than Mesh's own.</param>
    /// <param name="now">The current time.</param>
    /// <param name="lifetime">The validity period. The certificate expires no later than its authority.</param>
    public static X509Certificate2 Issue(
        X509Certificate2 authority, CertificateSubject subject, ImmutableArray<string> hosts, DateTimeOffset now, TimeSpan lifetime)
    {
        ArgumentNullException.ThrowIfNull(authority);
        ArgumentNullException.ThrowIfNull(subject);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(NameOf(subject.Name), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(ServerAndClient, critical: false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        request.CertificateExtensions.Add(NamesOf(subject, hosts));
        var from = Later(now - ClockSkew, authority.NotBefore);
        var to = Earlier(now + lifetime, authority.NotAfter);
        using var bare = request.Create(authority, from, to, RandomNumberGenerator.GetBytes(16));
        return bare.CopyWithPrivateKey(key);
    }

    private static X500DistinguishedName NameOf(string name)
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName(name);
        return builder.Build();
    }

    private static X509Extension NamesOf(CertificateSubject subject, ImmutableArray<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var uri in subject.Uris)
        {
            names.AddUri(uri);
        }

        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host.TrimEnd('.')); // clients compare the name without the dot that may end it
            }
        }

        return names.Build();
    }

    private static DateTimeOffset Later(DateTimeOffset one, DateTime other) => one > other ? one : other;

    private static DateTimeOffset Earlier(DateTimeOffset one, DateTime other) => one < other ? one : other;
}
