using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Mesh.Identity;
using Mesh.Tests.Support;

namespace Mesh.Tests.Identity;

/// <summary>PEM files as editors, shells, mail and other tools leave them.</summary>
public sealed class PemFileTests : IDisposable
{
    private static readonly UnicodeEncoding LittleEndian = new(bigEndian: false, byteOrderMark: true);
    private static readonly UnicodeEncoding BigEndian = new(bigEndian: true, byteOrderMark: true);

    private static readonly Dictionary<string, Func<string, byte[]>> Writers = new()
    {
        { "CRLF", text => Utf8(text.ReplaceLineEndings("\r\n")) },
        { "CR", text => Utf8(text.ReplaceLineEndings("\r")) },
        { "no line end last", text => Utf8(text.TrimEnd()) },
        { "byte order mark", text => Utf8("\uFEFF" + text) },
        { "UTF-16", text => [.. LittleEndian.GetPreamble(), .. LittleEndian.GetBytes(text)] },
        { "UTF-16, big-endian", text => [.. BigEndian.GetPreamble(), .. BigEndian.GetBytes(text)] },
        { "text around", text => Utf8($"Bag Attributes\n    friendlyName: Jürgen's\n# a - b -- c\n{text}\nsubject=/CN=x\n") },
        { "indented", text => Utf8(text.ReplaceLineEndings("\n    ")) },
    };

    private readonly Certificates _certificates = new("node1");
    private readonly TlsFiles _files;

    public PemFileTests() => _files = TlsFiles.In(_certificates.Directory, "node1");

    public static TheoryData<string> Forms => [.. Writers.Keys];

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [MemberData(nameof(Forms))]
    public void EachFormIsReadAsTheSame(string form)
    {
        var expected = TlsMaterial.Read(_files).Material!;
        foreach (var file in new[] { _files.Authorities, _files.Certificate, _files.Key })
        {
            File.WriteAllBytes(file, Writers[form](File.ReadAllText(file)));
        }

        var (material, fault) = TlsMaterial.Read(_files);

        Assert.True(fault is null, $"{form}: {fault}");
        Assert.Equal(expected.Own.Thumbprint, material!.Own.Thumbprint);
        Assert.Equal(expected.Authorities.Select(one => one.Thumbprint), material.Authorities.Select(one => one.Thumbprint));
    }

    [Theory]
    [InlineData("\u00A0\n")]
    [InlineData("\\n")]
    public void Read_LineEndsThatPemDoesNotAllow_NamesTheDamagedBlock(string lineEnd)
    {
        File.WriteAllText(_files.Authorities, File.ReadAllText(_files.Authorities).ReplaceLineEndings(lineEnd));

        Mentions.All(Fault(), "ca.pem cannot be used", "line 1 is damaged");
    }

    [Fact]
    public void Read_Utf16WithoutAByteOrderMark_IsNotPem()
    {
        File.WriteAllBytes(_files.Authorities, LittleEndian.GetBytes(File.ReadAllText(_files.Authorities)));

        Mentions.All(Fault(), "ca.pem cannot be used", "not in PEM format");
    }

    [Fact]
    public void TheCertificateOfTheKeyIsFoundWhereverItIs()
    {
        var (own, authority) = (File.ReadAllText(_files.Certificate), File.ReadAllText(_files.Authorities));
        File.WriteAllText(_files.Certificate, authority + own);

        var (found, others) = PemFile.ReadWithKey(_files.Certificate, _files.Key);

        Assert.Equal("CN=node1", found.Subject);
        Assert.True(found.HasPrivateKey);
        Assert.Equal(_certificates.Authorities[0], Assert.Single(others));
    }

    [Fact]
    public void OneFileMayHaveBothAndTheKeyFirst()
    {
        File.WriteAllText(_files.Certificate, File.ReadAllText(_files.Key) + File.ReadAllText(_files.Certificate));
        File.Delete(_files.Key);

        Assert.Null(TlsMaterial.Read(_files).Fault); // as pbm --certificate
        Assert.Null(TlsMaterial.Read(_files with { Key = _files.Certificate }).Fault);
    }

    [Fact]
    public void AKeyWithAPassphraseIsRefusedWithTheWayToRemoveIt()
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(_files.Key));
        var parameters = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1_000);
        foreach (var encrypted in new[]
        {
            key.ExportEncryptedPkcs8PrivateKeyPem("secret", parameters),
            "-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n-----END EC PRIVATE KEY-----\n",
        })
        {
            File.WriteAllText(_files.Key, encrypted);
            Mentions.All(Fault(), "node1.key cannot be used", "passphrase", $"openssl pkey -in {_files.Key}");
        }
    }

    [Fact]
    public void ADamagedAuthorityIsNotLeftOut()
    {
        var authority = File.ReadAllText(_files.Authorities);
        File.WriteAllText(_files.Authorities, authority + authority.Remove(100, 1));
        Mentions.All(Fault(), "ca.pem cannot be used", $"line {authority.Count(one => one == '\n') + 1}", "damaged");

        File.WriteAllText(_files.Authorities, authority.Remove(100, 1) + authority);
        Mentions.All(Fault(), "line 1 is damaged");

        File.WriteAllText(_files.Authorities, authority + authority[..200]);
        Assert.Contains("is damaged, or its END line is missing.", Fault(), StringComparison.Ordinal);
    }

    [Fact]
    public void WhatIsNoCertificateOrKeyIsToldWhatItIs()
    {
        var certificate = File.ReadAllText(_files.Certificate);
        using var other = ECDsa.Create();
        (string File, byte[] Content, string[] Why)[] faults =
        [
            (_files.Certificate, [], ["node1.pem cannot be used", "empty"]),
            (_files.Certificate, _certificates.Authorities[0].RawData, ["node1.pem cannot be used", "binary", "openssl x509 -inform der"]),
            (_files.Certificate, Utf8(certificate.Replace("-----", "\u2014", StringComparison.Ordinal)), ["five hyphens"]),
            (
                _files.Certificate,
                Utf8(certificate.Replace("CERTIFICATE", "CERTIFICATE REQUEST", StringComparison.Ordinal)),
                ["no CERTIFICATE", "CERTIFICATE REQUEST"]),
            (_files.Key, Utf8(certificate), ["node1.key cannot be used", "no private key"]),
            (_files.Key, Utf8(other.ExportPkcs8PrivateKeyPem()), ["does not match any certificate", _files.Certificate, "(CN=node1)"]),
        ];
        foreach (var (file, content, why) in faults)
        {
            var before = File.ReadAllBytes(file);
            File.WriteAllBytes(file, content);
            Mentions.All(Fault(), why);
            File.WriteAllBytes(file, before);
        }
    }

    [Fact]
    public void TheGatewaySendsTheIntermediateOfAFileThatBeginsWithTheRoot()
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = Request("root", rootKey, isAuthority: true).CreateSelfSigned(Certificates.Now.AddDays(-1), Certificates.Now.AddDays(1));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var between = Sign("between", root, key, isAuthority: true);
        using var ownKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var signing = between.CopyWithPrivateKey(key);
        using var own = Sign("own", signing, ownKey, isAuthority: false);
        File.WriteAllText(_files.Certificate, string.Join('\n', new[] { root, between, own }.Select(one => one.ExportCertificatePem())));
        File.WriteAllText(_files.Key, ownKey.ExportPkcs8PrivateKeyPem());

        var shown = new Mesh.Gateway.Configuration.TlsFiles(_files.Certificate, _files.Key).Load();

        Assert.Equal("CN=own", shown.TargetCertificate.Subject);
        Assert.Contains("CN=between", shown.IntermediateCertificates.Select(one => one.Subject));
    }

    [Fact]
    public void ANodeTrustsAnIntermediateOnlyAmongItsAuthoritiesAndSaysSo()
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = Request("root", rootKey, isAuthority: true).CreateSelfSigned(Certificates.Now.AddDays(-1), Certificates.Now.AddDays(1));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var between = Sign("between", root, key, isAuthority: true);
        using var signing = between.CopyWithPrivateKey(key);
        var former = TlsMaterial.Read(_files).Material!.Own;
        var request = new CertificateRequest(former.SubjectName, former.PublicKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(former.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single());
        using var own = request.Create(signing, signing.NotBefore, signing.NotAfter, [1]);
        File.WriteAllLines(_files.Certificate, [own.ExportCertificatePem(), between.ExportCertificatePem()]);

        Mentions.All(Assert.Single(FaultsUnder(root)), "Other nodes would reject", "CN=between", "authorities");
        Assert.Empty(FaultsUnder(root, between));

        string[] FaultsUnder(params X509Certificate2[] authorities)
        {
            File.WriteAllLines(_files.Authorities, authorities.Select(one => one.ExportCertificatePem()));
            return [.. Mesh.Transport.NodeCertificates.FaultsOf(TlsMaterial.Read(_files).Material!, TestOptions.Of("mesh.node.name = node1").Node, Certificates.Now)];
        }
    }

    private static X509Certificate2 Sign(string name, X509Certificate2 issuer, ECDsa key, bool isAuthority) =>
        Request(name, key, isAuthority).Create(issuer, issuer.NotBefore, issuer.NotAfter, [1, (byte)name.Length]);

    private static CertificateRequest Request(string name, ECDsa key, bool isAuthority)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, critical: true));
        return request;
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private string Fault() => TlsMaterial.Read(_files).Fault ?? "none";
}
