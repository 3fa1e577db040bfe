using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>Holds a certificate and the trusted authorities, as they were read at one point in time. This class is immutable.</summary>
public sealed class TlsMaterial
{
    private TlsMaterial(
        X509Certificate2 own, CertificateSubject subject, X509Certificate2Collection authorities, X509Certificate2Collection others)
    {
        Own = own;
        Subject = subject;
        Authorities = authorities;
        Context = SslStreamCertificateContext.Create(own, others, offline: true);
    }

    /// <summary>Gets this node's certificate, with its private key.</summary>
    public X509Certificate2 Own { get; }

    /// <summary>Gets the name and roles that the certificate is issued for.</summary>
    public CertificateSubject Subject { get; }

    /// <summary>Gets the authorities that this node trusts.</summary>
    public X509Certificate2Collection Authorities { get; }

    /// <summary>Gets the certificate in the form that the TLS handshake uses.</summary>
    public SslStreamCertificateContext Context { get; }

    /// <summary>The SHA-256 hash of <see cref="Own"/>, in lowercase hexadecimal digits.</summary>
    internal string CertificateHash => GetHash(Own);

    /// <summary>Creates a new key and a certificate that no other party trusts by its issuer. Neither is written to a file.</summary>
    internal static TlsMaterial CreateEphemeral(CertificateSubject subject, DateTimeOffset now)
    {
        var lifetime = TimeSpan.FromDays(3_650);
        using var authority = CertificateMaker.Authority("Mesh replica", now, lifetime);
        using var certificate = CertificateMaker.Issue(authority, subject, hosts: [], now, lifetime);
        return new(PemFile.ForTls(certificate), subject, authorities: [], others: []);
    }

    /// <inheritdoc cref="CertificateHash"/>
    internal static string GetHash(X509Certificate certificate) => Convert.ToHexStringLower(certificate.GetCertHash(HashAlgorithmName.SHA256));

    /// <summary>Reads the certificate, its key and the authorities from their files.</summary>
    /// <returns>The material and a null error on success. Otherwise, null and a sentence that describes the error.</returns>
    public static (TlsMaterial? Material, string? Fault) Read(TlsFiles files)
    {
        ArgumentNullException.ThrowIfNull(files);

        try
        {
            var authorities = PemFile.ReadCertificates(files.Authorities);
            var (own, others) = PemFile.ReadWithKey(files.Certificate, files.Key);
            return CertificateSubject.Of(own) is { } subject
                ? (new TlsMaterial(own, subject, authorities, others), null)
                : (null,
                    $"{files.Certificate} is for {own.Subject}, and contains no Mesh node name. "
                    + "Use a certificate that `pbm certs node` issued.");
        }
        catch (CryptographicException fault)
        {
            return (null, $"{fault.Message}.");
        }
    }
}
