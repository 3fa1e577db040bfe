using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// A directory with a certificate authority, its key, and the certificates that it issued. Only their owner can read the keys.
/// </summary>
/// <param name="Directory">The directory.</param>
public sealed record CertificateFolder(string Directory)
{
    private const string AuthorityName = "Mesh CA";

    /// <summary>The file with the trusted authorities.</summary>
    public string Authorities => Path.Combine(Directory, TlsFiles.AuthoritiesName);

    private string AuthorityKey => Path.Combine(Directory, TlsFiles.AuthorityKeyName);

    /// <summary>Creates the authority.</summary>
    /// <exception cref="InvalidOperationException">The directory has an authority already.</exception>
    public void Init(DateTimeOffset now, TimeSpan lifetime)
    {
        if (File.Exists(Authorities) || File.Exists(AuthorityKey))
        {
            throw new InvalidOperationException(
                $"{Authorities} is there; another authority takes its place step by step: pbm certs rotate");
        }

        System.IO.Directory.CreateDirectory(Directory);
        using var authority = NewAuthority(now, lifetime);
        WriteKey(AuthorityKey, authority);
        AtomicFile.Write(Authorities, authority.ExportCertificatePem() + "\n", secret: false);
    }

    /// <summary>Issues a certificate, replacing an existing one.</summary>
    /// <returns>Its files, and the end of its validity.</returns>
    /// <exception cref="InvalidOperationException">There is no authority with a key.</exception>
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
            throw new InvalidOperationException($"\"{subject.Name}\" would get the files of the authority; another name is wanted");
        }

        using var authority = LoadSigningAuthority();
        if (authority.NotAfter < now.LocalDateTime)
        {
            throw new InvalidOperationException($"the authority of {Authorities} has expired; pbm certs rotate makes another");
        }

        using var made = CertificateMaker.Issue(authority, subject, hosts, now, lifetime);
        WriteKey(files.Key, made);
        AtomicFile.Write(files.Certificate, made.ExportCertificatePem() + "\n", secret: false);
        return (files, made.NotAfter);
    }

    /// <summary>Creates a new authority, which signs all later certificates; the previous ones stay trusted.</summary>
    public void Rotate(DateTimeOffset now, TimeSpan lifetime)
    {
        var former = Trusted();
        using var authority = NewAuthority(now, lifetime);
        AtomicFile.Write(
            Authorities, string.Concat(former.Prepend(authority).Select(one => one.ExportCertificatePem() + "\n")), secret: false);
        WriteKey(AuthorityKey, authority);
    }

    /// <summary>Trusts only the newest authority.</summary>
    /// <exception cref="InvalidOperationException">The directory has certificates of a previous one.</exception>
    public void Finish(DateTimeOffset now)
    {
        using var authority = LoadSigningAuthority();
        X509Certificate2Collection alone = [authority];
        var former = Certificates().Where(one => PeerCheck.ChainFaultOf(one.Certificate, alone, now) is not null).ToArray();
        if (former.Length > 0)
        {
            throw new InvalidOperationException(
                $"{string.Join(", ", former.Select(one => Path.GetFileName(one.File)))} are from a former authority;"
                + " make them anew first (pbm certs node), or remove them");
        }

        AtomicFile.Write(Authorities, authority.ExportCertificatePem() + "\n", secret: false);
    }

    /// <summary>The trusted authorities, newest first.</summary>
    /// <exception cref="InvalidOperationException">There is none.</exception>
    public X509Certificate2Collection Trusted()
    {
        return File.Exists(Authorities)
            ? PemFile.ReadCertificates(Authorities)
            : throw new InvalidOperationException($"{Authorities} is not there; pbm certs init makes an authority");
    }

    /// <summary>The certificates next to the authorities, ordered by file name.</summary>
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
            throw new InvalidOperationException($"{AuthorityKey} is not there; only who has the authority's key can make certificates");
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
