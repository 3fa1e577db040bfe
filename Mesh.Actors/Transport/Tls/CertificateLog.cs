using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>Log messages about certificates: events 2100 to 2199 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class CertificateLog
{
    [LoggerMessage(
        2100,
        LogLevel.Information,
        "Reloaded the TLS certificates: {Subject}, valid until {Until:u}, {Count} trusted certificate authorities. No action is needed.")]
    public static partial void CertificatesTaken(this ILogger log, string subject, DateTime until, int count);

    [LoggerMessage(
        2101,
        LogLevel.Error,
        "Failed to reload the TLS certificates. This node keeps using the previous certificates, so correct the files before those expire. "
        + "Cause: {Fault}")]
    public static partial void CertificatesNotTaken(this ILogger log, string fault);

    [LoggerMessage(
        2102,
        LogLevel.Warning,
        "Certificate expiration: the validity period of the certificate of {Name} ({Use}) {Ends} on {Until:u}. {What}")]
    public static partial void CertificateEnds(this ILogger log, string name, string use, string ends, DateTime until, string what);

    [LoggerMessage(2103, LogLevel.Information, "Reloaded the certificate of {Name} ({Use}), valid until {Until:u}. No action is needed.")]
    public static partial void OtherCertificateTaken(this ILogger log, string name, string use, DateTime until);

    [LoggerMessage(2110, LogLevel.Warning, "TLS connection between cluster members failed, because a certificate was rejected: {Alarm}")]
    public static partial void CertificateDisputed(this ILogger log, string alarm);

    [LoggerMessage(2111, LogLevel.Warning, "Removing {Peer} from the cluster because of its certificate: {Why}")]
    public static partial void PeerRemovedForItsCertificate(this ILogger log, string peer, string why);

    [LoggerMessage(2112, LogLevel.Warning, "Other nodes cannot connect to this node over TLS: {Limitation}. {Remedy}")]
    public static partial void TlsUnsupported(this ILogger log, string limitation, string remedy);
}
