using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Issues certificates into a directory that nodes read, and renews them when necessary. That directory can be separate from the directory
/// that contains the authority's key.
/// </summary>
/// <param name="From">The folder that contains the authority. It keeps a copy of each certificate, without the private key.</param>
/// <param name="To">The directory that receives the authorities, certificates and keys.</param>
/// <param name="Keep">
/// The minimum remaining validity for which an existing certificate is kept. Null issues a new certificate every time.
/// </param>
internal sealed record CertificateSupply(CertificateFolder From, string To, TimeSpan? Keep)
{
    /// <summary>Completes a request with the roles and hosts of the certificate that it renews. A first certificate is for a node.</summary>
    /// <param name="name">The name of the node or the user.</param>
    /// <param name="roles">The roles that were requested; empty to keep the existing roles.</param>
    /// <param name="hosts">The hosts that were requested; empty to keep the existing hosts.</param>
    /// <exception cref="InvalidOperationException">No role was requested, and the existing certificate does not show its roles.</exception>
    public (CertificateSubject Subject, ImmutableArray<string> Hosts) Complete(string name, ImmutableArray<string> roles, ImmutableArray<string> hosts)
    {
        var files = new[] { From.Directory, To }.Select(directory => TlsFiles.In(directory, name).Certificate).Where(File.Exists).ToArray();
        var existing = files.Select(FindOwn).FirstOrDefault(certificate => certificate is not null);
        if (existing is null && files.Length > 0 && roles.IsEmpty)
        {
            throw new InvalidOperationException($"Cannot renew {files[0]}, because its roles cannot be read. Pass the roles with --role.");
        }

        var knownRoles = existing is null ? [Roles.Node] : CertificateSubject.Of(existing)!.Roles;
        return (new(name, roles.IsEmpty ? knownRoles : roles), hosts.IsEmpty && existing is not null ? GetHosts(existing) : hosts);
    }

    /// <summary>Ensures that the target directory contains a valid certificate and the current authorities.</summary>
    /// <returns>The certificate's files, its expiration time, and whether this call issued it.</returns>
    /// <exception cref="InvalidOperationException">The source folder does not contain an authority with its key.</exception>
    /// <remarks>
    /// During a rotation (<see cref="CertificateFolder.Rotate"/>), the first call copies the authorities, and the next call issues the new
    /// certificate. Nodes that do not trust the new authority yet would otherwise reject the certificate.
    /// </remarks>
    public (TlsFiles Files, DateTimeOffset Until, bool IsNew) Issue(
        CertificateSubject subject, ImmutableArray<string> hosts, DateTimeOffset now, TimeSpan lifetime)
    {
        ArgumentNullException.ThrowIfNull(subject);

        using var newest = From.LoadSigningAuthority();
        var files = TlsFiles.In(To, subject.Name);
        var knowsNewest = BringAuthorities(files.Authorities);
        if (UntilOf(files, subject, hosts, knowsNewest ? [newest] : From.Trusted(), now) is { } until)
        {
            return (files, until, false);
        }

        (_, until) = From.Issue(subject, hosts, files, now, lifetime);
        var copy = TlsFiles.In(From.Directory, subject.Name);
        if (Path.GetFullPath(copy.Certificate) != Path.GetFullPath(files.Certificate))
        {
            File.Delete(copy.Key); // of a certificate that was issued there, which the copy replaces
            AtomicFile.Write(copy.Certificate, File.ReadAllText(files.Certificate), secret: false);
        }

        return (files, until, true);
    }

    /// <summary>Returns the certificate in a file that names a node or a user; null if the file has none, or is damaged.</summary>
    private static X509Certificate2? FindOwn(string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPemFile(file);
        }
        catch (CryptographicException)
        {
            return null;
        }

        return certificates.FirstOrDefault(certificate => CertificateSubject.Of(certificate) is not null);
    }

    private static ImmutableArray<string> GetHosts(X509Certificate2 certificate) =>
    [
        .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString()))),
    ];

    private bool BringAuthorities(string file)
    {
        var wanted = File.ReadAllText(From.Authorities);
        Directory.CreateDirectory(To);
        if (File.Exists(file) && File.ReadAllText(file) == wanted)
        {
            return true;
        }

        AtomicFile.Write(file, wanted, secret: false);
        return false;
    }

    /// <summary>The end of the existing certificate's validity; null when a new one is needed.</summary>
    private DateTimeOffset? UntilOf(
        TlsFiles files, CertificateSubject subject, ImmutableArray<string> hosts, X509Certificate2Collection authorities, DateTimeOffset now)
    {
        var (there, _) = TlsMaterial.Read(files);
        return Keep is { } keep
            && there is not null
            && there.Subject.Name == subject.Name
            && there.Subject.Roles.SequenceEqual(subject.Roles)
            && hosts.All(host => Names(there.Own, host))
            && PeerCheck.ChainFaultOf(there.Own, authorities, now + keep) is null
            ? there.Own.NotAfter
            : null;
    }

    private static bool Names(X509Certificate2 certificate, string host) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().Any(names => IPAddress.TryParse(host, out var address)
            ? names.EnumerateIPAddresses().Contains(address)
            : names.EnumerateDnsNames().Contains(new IdnMapping().GetAscii(host.TrimEnd('.')), StringComparer.OrdinalIgnoreCase));
}
