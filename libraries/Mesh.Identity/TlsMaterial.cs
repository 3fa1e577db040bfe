using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>A certificate and the trusted authorities, as they were read at one time. Immutable.</summary>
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

    /// <summary>This node's certificate, with its key.</summary>
    public X509Certificate2 Own { get; }

    /// <summary>The name and roles that the certificate is issued for.</summary>
    public CertificateSubject Subject { get; }

    /// <summary>The authorities that this node trusts.</summary>
    public X509Certificate2Collection Authorities { get; }

    /// <summary>The same certificate in the form that TLS sends.</summary>
    public SslStreamCertificateContext Context { get; }

    /// <summary>Reads the files.</summary>
    /// <returns>The material; or null, and the fault as a sentence.</returns>
    public static (TlsMaterial? Material, string? Fault) Read(TlsFiles files)
    {
        ArgumentNullException.ThrowIfNull(files);

        try
        {
            var authorities = PemFile.ReadCertificates(files.Authorities);
            var (own, others) = PemFile.ReadWithKey(files.Certificate, files.Key);
            return CertificateSubject.Of(own) is { } subject
                ? (new TlsMaterial(own, subject, authorities, others), null)
                : (null, $"{files.Certificate} is for {own.Subject}, and names no node; a certificate of `pbm certs node` is wanted.");
        }
        catch (CryptographicException fault)
        {
            return (null, $"{fault.Message}.");
        }
    }
}
