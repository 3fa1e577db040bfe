using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>The period in which a certificate is valid.</summary>
/// <param name="From">Its first moment.</param>
/// <param name="Until">Its last one.</param>
public readonly record struct ValidityPeriod(DateTimeOffset From, DateTimeOffset Until)
{
    /// <summary>The period of a certificate.</summary>
    public static ValidityPeriod Of(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);

        return new(certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
    }

    /// <summary>Whether the period contains a time.</summary>
    public bool Contains(DateTimeOffset time) => From <= time && time <= Until;
}
