using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>Represents the period in which a certificate is valid.</summary>
/// <param name="From">The start of the period, inclusive.</param>
/// <param name="Until">The end of the period, inclusive.</param>
internal readonly record struct ValidityPeriod(DateTimeOffset From, DateTimeOffset Until)
{
    /// <summary>Returns the validity period of a certificate.</summary>
    public static ValidityPeriod Of(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);

        return new(certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
    }

    /// <summary>Determines whether the period contains the specified time.</summary>
    public bool Contains(DateTimeOffset time) => From <= time && time <= Until;
}
