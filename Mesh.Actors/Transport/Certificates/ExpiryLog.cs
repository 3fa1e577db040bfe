using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>Log messages about certificates: events 2100 to 2199 of <c>docs/logs.md</c>.</summary>
internal static partial class ExpiryLog
{
    [LoggerMessage(2100, LogLevel.Information, "The certificates were read anew: {Subject}, until {Until:u}, {Count} authorities")]
    public static partial void CertificatesTaken(this ILogger log, string subject, DateTime until, int count);

    [LoggerMessage(2101, LogLevel.Error, "The certificates were read anew and are not taken, the last ones hold: {Fault}")]
    public static partial void CertificatesNotTaken(this ILogger log, string fault);

    [LoggerMessage(2102, LogLevel.Warning, "The certificate of {Name} ({Use}) {Ends} on {Until:u}: {What}")]
    public static partial void CertificateEnds(this ILogger log, string name, string use, string ends, DateTime until, string what);

    [LoggerMessage(2103, LogLevel.Information, "The certificate of {Name} ({Use}) was read anew, until {Until:u}")]
    public static partial void OtherCertificateTaken(this ILogger log, string name, string use, DateTime until);

    [LoggerMessage(2110, LogLevel.Warning, "A certificate is refused between members: {Alarm}")]
    public static partial void CertificateDisputed(this ILogger log, string alarm);

    [LoggerMessage(2111, LogLevel.Warning, "{Peer} is removed from the cluster: {Why}")]
    public static partial void PeerRemovedForItsCertificate(this ILogger log, string peer, string why);

    [LoggerMessage(2112, LogLevel.Warning, "Other nodes cannot connect to this node over TLS: {Limitation}. {Remedy}")]
    public static partial void TlsUnsupported(this ILogger log, string limitation, string remedy);
}
