using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Issues certificates into the directory that nodes read, away from the authority's key, and renews them when they need it.
/// </summary>
/// <param name="From">The folder with the authority; it keeps a copy of each certificate, without its key.</param>
/// <param name="To">The directory that receives the authorities, certificates and keys.</param>
/// <param name="Keep">A certificate that stays valid for at least this long is kept; null to issue a new one each time.</param>
public sealed record CertificateSupply(CertificateFolder From, string To, TimeSpan? Keep)
{
    /// <summary>Ensures that the directory has a valid certificate and the current authorities.</summary>
    /// <returns>Its files, the end of its validity, and whether this call issued it.</returns>
    /// <exception cref="InvalidOperationException">There is no authority with a key.</exception>
    /// <remarks>
    /// During a rotation (<see cref="CertificateFolder.Rotate"/>) the first call copies the authorities and the next one issues
    /// the new certificate: nodes that do not know the new authority yet would reject it.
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
