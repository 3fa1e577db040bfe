using System.Diagnostics.Metrics;

namespace Mesh.Transport;

/// <summary>Every certificate that this node uses, with its expiry; also published as a metric. Thread-safe.</summary>
internal sealed class CertificateInventory
{
    private readonly ICertificateSource[] _sources;

    /// <summary>Called by dependency injection.</summary>
    public CertificateInventory(IEnumerable<ICertificateSource> sources, TimeProvider clock, IMeterFactory meters)
    {
        _sources = [.. sources];
        meters.Create(MeshMeters.Certificates).CreateObservableGauge(
            "mesh.certificate.time_left",
            () => Certificates.Select(expiry => new Measurement<double>(
                (expiry.Until - clock.GetUtcNow()).TotalSeconds, new("mesh.certificate.use", expiry.Use),
                new("mesh.certificate.name", expiry.Name))),
            "s",
            "Time until a certificate that this node uses expires. Negative if the certificate has expired.");
    }

    /// <summary>The certificates in use.</summary>
    public IEnumerable<CertificateExpiry> Certificates => _sources.SelectMany(source => source.Certificates);
}
