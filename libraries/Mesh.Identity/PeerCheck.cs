using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>Validates the certificates of peers. The methods have no side effects.</summary>
internal static class PeerCheck
{
    private const int MaxShownChars = 128;

    /// <summary>Returns the reason why a certificate is rejected, or null if the certificate is valid.</summary>
    /// <param name="certificate">The certificate that the peer presented, or null if the peer presented none.</param>
    /// <param name="authorities">The authorities that this cluster trusts. The machine's trust store is never used.</param>
    /// <param name="roles">The accepted roles. The certificate must have at least one of them.</param>
    /// <param name="now">The current time.</param>
    public static string? FaultOf(
        X509Certificate2? certificate, X509Certificate2Collection authorities, ReadOnlySpan<string> roles, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(authorities);

        if (certificate is null)
        {
            return "the peer presented no certificate";
        }

        if (CertificateSubject.Of(certificate) is not { } subject)
        {
            return $"the peer's certificate ({Shown(certificate.Subject)}) contains no Mesh node name";
        }

        return ChainFaultOf(certificate, authorities, now) is { } fault
            ? $"the certificate of {subject} {fault}"
            : subject.HasAny(roles) ? null : $"the certificate of {subject} does not have the role {string.Join(" or ", roles)}";
    }

    /// <summary>
    /// Returns the reason why a certificate is not valid under the specified authorities at the specified time, or null if it is valid.
    /// </summary>
    public static string? ChainFaultOf(X509Certificate2 certificate, X509Certificate2Collection authorities, DateTimeOffset now)
    {
        if (certificate.NotAfter < now.LocalDateTime)
        {
            return string.Create(CultureInfo.InvariantCulture, $"expired on {certificate.NotAfter.ToUniversalTime():u}");
        }

        if (certificate.NotBefore > now.LocalDateTime)
        {
            var behind = Rounded(certificate.NotBefore - now.LocalDateTime);
            return string.Create(CultureInfo.InvariantCulture, $"is not valid before {certificate.NotBefore.ToUniversalTime():u}")
                + $", which is {behind} ahead of this machine's clock. Either this clock is behind the peers' clocks, "
                + "or the certificate was issued for later use";
        }

        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck; // the authority issues short-lived certificates instead
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = now.LocalDateTime;
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid("1.3.6.1.5.5.7.3.1"));
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid("1.3.6.1.5.5.7.3.2"));
        return chain.Build(certificate)
            ? null
            : "was not issued by this cluster's certificate authority: "
                + string.Join(", ", chain.ChainStatus.Select(status => status.StatusInformation.Trim().TrimEnd('.')).Distinct());
    }

    /// <summary>Returns the reason why a certificate is rejected, or null if its hash is trusted.</summary>
    internal static string? ValidatePinned(X509Certificate2? certificate, Func<string, bool> isPinned)
    {
        if (certificate is null)
        {
            return "the peer presented no certificate";
        }

        return isPinned(TlsMaterial.GetHash(certificate))
            ? null
            : $"the peer's certificate ({Shown(certificate.Subject)}) is not listed in the table mesh_node. Either the peer has just started, "
                + "or it uses another database (mesh.cluster.postgres)";
    }

    /// <summary>At least a minute, and in whole units: the text stays the same for a while, so that it is logged once.</summary>
    private static string Rounded(TimeSpan time) => time switch
    {
        { TotalDays: >= 2 } => $"{(int)time.TotalDays} days",
        { TotalHours: >= 2 } => $"{(int)time.TotalHours} hours",
        { TotalMinutes: >= 2 } => $"{(int)time.TotalMinutes} minutes",
        _ => "a minute",
    };

    // Untrusted text that goes into a log.
    private static string Shown(string text) => new(
        [.. text.Take(MaxShownChars)
            .Select(letter => char.IsControl(letter) ? '?' : letter), .. text.Length > MaxShownChars ? "…" : string.Empty]);
}
