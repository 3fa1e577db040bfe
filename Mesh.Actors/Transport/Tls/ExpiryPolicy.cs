using System.Collections.Immutable;

namespace Mesh.Transport;

/// <summary>Decides which certificates to warn about before they expire. Pure.</summary>
internal static class ExpiryPolicy
{
    /// <summary>Returns the certificates that expire soon or have expired, the soonest first.</summary>
    /// <remarks>An authority only counts if no other lasts longer: during a rotation, a node trusts both for a while.</remarks>
    /// <param name="expiries">All certificates of one node.</param>
    /// <param name="now">The current time.</param>
    /// <param name="within">How long before its expiry a certificate is included.</param>
    public static ImmutableArray<CertificateExpiry> Ending(IEnumerable<CertificateExpiry> expiries, DateTimeOffset now, TimeSpan within)
    {
        var all = expiries.ToArray();
        var lastAuthority = all.Where(IsAuthority).MaxBy(expiry => expiry.Until);
        return
        [
            .. all.Where(expiry => expiry.Until - now < within && (!IsAuthority(expiry) || ReferenceEquals(expiry, lastAuthority)))
                .OrderBy(expiry => expiry.Until),
        ];
    }

    private static bool IsAuthority(CertificateExpiry expiry) => expiry.Use == CertificateUse.Authority;
}
