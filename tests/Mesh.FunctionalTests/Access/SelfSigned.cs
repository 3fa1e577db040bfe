using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.FunctionalTests.Access;

/// <summary>Creates self-signed certificates for <c>localhost</c>.</summary>
internal static class SelfSigned
{
    /// <summary>Writes a certificate and its key as PEM.</summary>
    /// <returns>The certificate's thumbprint.</returns>
    internal static string Write(string certificateFile, string keyFile)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddMinutes(-5), now.AddDays(1));
        File.WriteAllText(certificateFile, certificate.ExportCertificatePem());
        File.WriteAllText(keyFile, key.ExportPkcs8PrivateKeyPem());
        return certificate.Thumbprint;
    }
}
