using System.Security.Authentication;

namespace Mesh.Identity;

/// <summary>The exception that is thrown when this process rejects a peer's certificate. The message gives the reason.</summary>
/// <param name="message">The reason for the rejection.</param>
/// <param name="period">
/// The certificate's validity period, if this machine's clock is outside that period. Null if the certificate was rejected for another
/// reason.
/// </param>
internal sealed class CertificateRefusedException(string message, ValidityPeriod? period) : AuthenticationException(message)
{
    /// <summary>Gets the certificate's validity period if that period caused the rejection, or null otherwise.</summary>
    public ValidityPeriod? Period { get; } = period;
}
