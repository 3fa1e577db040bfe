using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Represents a directory that contains a certificate authority (CA), its key, and the certificates that it issued. Only the owner of the
/// key files can read them.
/// </summary>
/// <param name="Directory">The path of the directory.</param>
public sealed record CertificateFolder(string Directory)
{
    private const string AuthorityName = "Mesh CA";

    /// <summary>Gets the path of the file that contains the trusted authorities.</summary>
    public string Authorities => Path.Combine(Directory, TlsFiles.AuthoritiesName);

    private string AuthorityKey => Path.Combine(Directory, TlsFiles.AuthorityKeyName);

    /// <summary>Creates the certificate authority.</summary>
    /// <exception cref="InvalidOperationException">The directory already contains an authority.</exception>
    public void Init(DateTimeOffset now, TimeSpan lifetime)
    {
        if (File.Exists(Authorities) || File.Exists(AuthorityKey))
        {
            throw new InvalidOperationException(
                $"{Authorities} already exists. To replace the certificate authority, run: pbm certs rotate");
        }

        System.IO.Directory.CreateDirectory(Directory);
        using var authority = NewAuthority(now, lifetime);
        WriteKey(AuthorityKey, authority);
        AtomicFile.Write(Authorities, authority.ExportCertificatePem() + "\n", secret: false);
    }

    /// <summary>Issues a certificate. An existing certificate with the same name is replaced.</summary>
    /// <returns>The certificate's files and its expiration time.</returns>
    /// <exception cref="InvalidOperationException">The directory does not contain a valid authority with its key.</exception>
    public (TlsFiles Files, DateTimeOffset Until) Issue(
        CertificateSubject subject, ImmutableArray<string> hosts, DateTimeOffset now, TimeSpan lifetime)
    {
        ArgumentNullException.ThrowIfNull(subject);

        return Issue(subject, hosts, TlsFiles.In(Directory, subject.Name), now, lifetime);
    }

    internal (TlsFiles Files, DateTimeOffset Until) Issue(
        CertificateSubject subject, ImmutableArray<string> hosts, TlsFiles files, DateTimeOffset now, TimeSpan lifetime)
    {
        if (string.Equals(Path.GetFileName(files.Certificate), TlsFiles.AuthoritiesName, StringComparison.OrdinalIgnoreCase))
        {
            throw new InvalidOperationException(
                $"The name \"{subject.Name}\" would overwrite the files of the certificate authority. Choose another name.");
        }

        using var authority = LoadSigningAuthority();
        if (authority.NotAfter < now.LocalDateTime)
        {
            throw new InvalidOperationException(
                $"The certificate authority in {Authorities} has expired. To create a new one, run: pbm certs rotate");
        }

        using var made = CertificateMaker.Issue(authority, subject, hosts, now, lifetime);
        WriteKey(files.Key, made);
        AtomicFile.Write(files.Certificate, made.ExportCertificatePem() + "\n", secret: false);
        return (files, made.NotAfter);
    }

    /// <summary>Creates a new authority, which signs all later certificates. The previous authorities remain trusted.</summary>
    public void Rotate(DateTimeOffset now, TimeSpan lifetime)
    {
        var former = Trusted();
        using var authority = NewAuthority(now, lifetime);
        AtomicFile.Write(
            Authorities, string.Concat(former.Prepend(authority).Select(one => one.ExportCertificatePem() + "\n")), secret: false);
        WriteKey(AuthorityKey, authority);
    }

    /// <summary>Finishes a rotation, so that only the newest authority is trusted.</summary>
    /// <exception cref="InvalidOperationException">The directory still contains certificates from a previous authority.</exception>
    public void Finish(DateTimeOffset now)
    {
        using var authority = LoadSigningAuthority();
        X509Certificate2Collection alone = [authority];
        var former = Certificates().Where(one => PeerCheck.ChainFaultOf(one.Certificate, alone, now) is not null).ToArray();
        if (former.Length > 0)
        {
            throw new InvalidOperationException(
                "Cannot finish the rotation: these certificates are not valid under the newest authority: "
                + $"{string.Join(", ", former.Select(one => Path.GetFileName(one.File)))}. "
                + "Reissue them with pbm certs node, or remove them.");
        }

        AtomicFile.Write(Authorities, authority.ExportCertificatePem() + "\n", secret: false);
    }

    /// <summary>Returns the trusted authorities, newest first.</summary>
    /// <exception cref="InvalidOperationException">The directory contains no authority.</exception>
    public X509Certificate2Collection Trusted()
    {
        return File.Exists(Authorities)
            ? PemFile.ReadCertificates(Authorities)
            : throw new InvalidOperationException($"{Authorities} does not exist. To create a certificate authority, run: pbm certs init");
    }

    /// <summary>Returns the certificates in the directory, except the authorities, ordered by file name.</summary>
    public IEnumerable<(string File, X509Certificate2 Certificate)> Certificates() => System.IO.Directory
        .EnumerateFiles(Directory, "*.pem")
        .Where(file => Path.GetFileName(file) != TlsFiles.AuthoritiesName)
        .Order(StringComparer.Ordinal)
        .Select(file => (file, OwnOf(PemFile.ReadCertificates(file))));

    private static X509Certificate2 NewAuthority(DateTimeOffset now, TimeSpan lifetime) =>
        CertificateMaker.Authority(
            $"{AuthorityName} {now.UtcDateTime:yyyyMMdd-HHmmss}-{RandomNumberGenerator.GetHexString(4)}", now, lifetime);

    /// <summary>The newest authority, with its key.</summary>
    internal X509Certificate2 LoadSigningAuthority()
    {
        if (!File.Exists(AuthorityKey))
        {
            throw new InvalidOperationException(
                $"{AuthorityKey} does not exist. Issuing certificates requires the key of the certificate authority.");
        }

        return PemFile.ReadWithKey(Authorities, AuthorityKey).Own;
    }

    /// <summary>Of the certificates in one file, the one that names a node or user; the others lead to its root.</summary>
    private static X509Certificate2 OwnOf(X509Certificate2Collection certificates) =>
        certificates.FirstOrDefault(one => CertificateSubject.Of(one) is not null) ?? certificates[0];

    private static void WriteKey(string file, X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        AtomicFile.Write(file, key.ExportPkcs8PrivateKeyPem() + "\n", secret: true);
    }
}
