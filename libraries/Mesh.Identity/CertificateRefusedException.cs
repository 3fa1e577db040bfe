using System.Security.Authentication;

namespace Mesh.Identity;

/// <summary>Thrown when this process rejects a peer's certificate; the message says why.</summary>
/// <param name="message">Why it was rejected.</param>
/// <param name="period">The certificate's validity period, if it was rejected because this machine's clock is outside it; null
/// for any other reason.</param>
public sealed class CertificateRefusedException(string message, ValidityPeriod? period) : AuthenticationException(message)
{
    /// <summary>The certificate's validity period, if it was rejected because of that.</summary>
    public ValidityPeriod? Period { get; } = period;
}
