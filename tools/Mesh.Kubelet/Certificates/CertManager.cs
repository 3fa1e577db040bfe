using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Mesh.Kubelet.Manifests;

namespace Mesh.Kubelet.Certificates;

/// <summary>Makes the secrets of certificates as cert-manager does: without a subject's name where none is asked for, and keys in PKCS #1 or SEC 1.</summary>
internal sealed class CertManager : IDisposable
{
    private static readonly Dictionary<string, X509KeyUsageFlags> KeyUsages = new()
    {
        ["digital signature"] = X509KeyUsageFlags.DigitalSignature,
        ["key encipherment"] = X509KeyUsageFlags.KeyEncipherment,
        ["cert sign"] = X509KeyUsageFlags.KeyCertSign,
    };

    private static readonly Dictionary<string, Oid> ExtendedUsages = new()
    {
        ["server auth"] = new("1.3.6.1.5.5.7.3.1"),
        ["client auth"] = new("1.3.6.1.5.5.7.3.2"),
    };

    private readonly ManifestSet _sent;
    private readonly TimeProvider _clock;
    private readonly X509Certificate2 _authority;
    private readonly Dictionary<string, string> _last = []; // serial numbers

    internal CertManager(ManifestSet sent, TimeProvider clock)
    {
        (_sent, _clock) = (sent, clock);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var spec = sent.All<Certificate>().Single(certificate => certificate.Spec.IsCA).Spec;
        var request = new CertificateRequest(NameOf(spec), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(FlagsOf([.. spec.Usages, "cert sign"]), critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        var now = clock.GetUtcNow();
        _authority = request.CreateSelfSigned(now, now.AddYears(10));
    }

    internal X509Certificate2 Authority => _authority;

    /// <summary>Signs all certificates that are asked for, with keys of their own.</summary>
    /// <returns>The files of each secret.</returns>
    internal Dictionary<string, Dictionary<string, byte[]>> Issue() =>
        _sent.All<Certificate>().Select(certificate => certificate.Spec).Where(spec => !spec.IsCA).ToDictionary(spec => spec.SecretName, Issue);

    /// <summary>The serial number of the last certificate in a secret.</summary>
    internal string LastOf(string secret) => _last[secret];

    public void Dispose() => _authority.Dispose();

    private Dictionary<string, byte[]> Issue(CertificateSpec spec)
    {
        using var elliptic = spec.PrivateKey.Algorithm == "ECDSA" ? ECDsa.Create(ECCurve.NamedCurves.nistP256) : null;
        using var rsa = elliptic is null ? RSA.Create(spec.PrivateKey.Size) : null;
        var request = elliptic is not null
            ? new CertificateRequest(NameOf(spec), elliptic, HashAlgorithmName.SHA256)
            : new CertificateRequest(NameOf(spec), rsa!, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(FlagsOf(spec.Usages), critical: true));
        if (spec.Usages.Where(ExtendedUsages.ContainsKey).ToArray() is { Length: > 0 } extended)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. extended.Select(usage => ExtendedUsages[usage])], critical: false));
        }

        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_authority, true, false));
        request.CertificateExtensions.Add(AlternativeNamesOf(spec));
        var now = _clock.GetUtcNow();
        var signer = X509SignatureGenerator.CreateForECDsa(_authority.GetECDsaPrivateKey()!);
        using var certificate = request.Create(_authority.SubjectName, signer, now, now.AddDays(90), RandomNumberGenerator.GetBytes(16));
        _last[spec.SecretName] = certificate.SerialNumber;
        return new()
        {
            ["ca.crt"] = Encoding.ASCII.GetBytes(_authority.ExportCertificatePem() + "\n"),
            ["tls.crt"] = Encoding.ASCII.GetBytes(certificate.ExportCertificatePem() + "\n"),
            ["tls.key"] = Encoding.ASCII.GetBytes((elliptic?.ExportECPrivateKeyPem() ?? rsa!.ExportRSAPrivateKeyPem()) + "\n"),
        };
    }

    private static X500DistinguishedName NameOf(CertificateSpec spec) => new(spec.CommonName.Length > 0 ? $"CN={spec.CommonName}" : "");

    private static X509KeyUsageFlags FlagsOf(IEnumerable<string> usages) =>
        usages.Where(KeyUsages.ContainsKey).Aggregate(X509KeyUsageFlags.None, (flags, usage) => flags | KeyUsages[usage]);

    /// <summary>Critical where there is no subject's name, as RFC 5280 asks.</summary>
    private static X509Extension AlternativeNamesOf(CertificateSpec spec)
    {
        var names = new SubjectAlternativeNameBuilder();
        spec.DnsNames.ForEach(names.AddDnsName);
        spec.Uris.ForEach(uri => names.AddUri(new(uri)));
        return names.Build(critical: spec.CommonName.Length == 0);
    }
}
