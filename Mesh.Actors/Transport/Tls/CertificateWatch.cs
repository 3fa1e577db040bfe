using Mesh.Configuration;
using Mesh.Identity;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>
/// Reloads this node's certificates, the gateway's included, when their files change, and warns before one that it uses expires.
/// Thread-safe.
/// </summary>
internal sealed class CertificateWatch : IHostedService, IDisposable
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromDays(1);

    private readonly TlsOptions _options;
    private readonly NodeOptions _node;
    private readonly TlsIdentity? _identity;
    private readonly CertificateInventory _inventory;
    private readonly IReloadableCertificate[] _others;
    private readonly TimeProvider _clock;
    private readonly ILogger _log;
    private readonly Lock _gate = new();
    private readonly Dictionary<CertificateExpiry, DateTimeOffset> _warned = [];
    private readonly Dictionary<object, string> _lastFaults = [];
    private ITimer? _timer;

    /// <summary>Called by dependency injection.</summary>
    public CertificateWatch(
        TlsOptions options,
        NodeOptions node,
        CertificateInventory inventory,
        TimeProvider clock,
        ILogger<CertificateWatch> log,
        IEnumerable<IReloadableCertificate> others,
        TlsIdentity? identity = null) =>
        (_options, _node, _inventory, _clock, _log, _others, _identity) = (options, node, inventory, clock, log, [.. others], identity);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (_identity is not null || _others.Length > 0) // otherwise a test's clock would stop at each tick for nothing
        {
            _timer = _clock.CreateTimer(_ => Check(), null, TimeSpan.Zero, _options.Reload);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _timer?.Dispose();
        return Task.CompletedTask;
    }

    public void Dispose() => _timer?.Dispose();

    /// <summary>Checks the files. Certificates that can't be used are logged, and the last usable ones stay in use.</summary>
    public void Check()
    {
        lock (_gate)
        {
            if (_identity is not null)
            {
                Reload(_identity);
            }

            Array.ForEach(_others, Reload);
            Warn();
        }
    }

    private void Reload(TlsIdentity identity)
    {
        var (material, fault) = TlsMaterial.Read(identity.Files);
        fault ??= NodeCertificates.FaultsOf(material!, _node, _clock.GetUtcNow()).FirstOrDefault();
        Record(identity, fault);
        if (fault is null && Differs(material!, identity.Current))
        {
            identity.Take(material!);
            _log.CertificatesTaken(
                material!.Subject.ToString(), material.Own.NotAfter.ToUniversalTime(), material.Authorities.Count);
        }
    }

    private void Reload(IReloadableCertificate other)
    {
        var (taken, fault) = other.Reload();
        Record(other, fault);
        if (taken is not null)
        {
            _log.OtherCertificateTaken(taken.Name, taken.Use, taken.Until.UtcDateTime);
        }
    }

    /// <summary>Logs a fault of a source's files once, until it changes or is gone.</summary>
    private void Record(object source, string? fault)
    {
        if (fault is null)
        {
            _lastFaults.Remove(source);
        }
        else if (_lastFaults.GetValueOrDefault(source) != fault)
        {
            _lastFaults[source] = fault;
            _log.CertificatesNotTaken(fault);
        }
    }

    private void Warn()
    {
        var now = _clock.GetUtcNow();
        var ending = ExpiryPolicy.Ending(_inventory.Certificates, now, _options.WarnBefore);
        foreach (var former in _warned.Keys.Except(ending).ToArray())
        {
            _warned.Remove(former);
        }

        foreach (var expiry in ending.Where(expiry => !_warned.TryGetValue(expiry, out var last) || now - last >= WarningInterval))
        {
            _warned[expiry] = now;
            _log.CertificateEnds(
                expiry.Name, expiry.Use, expiry.Until < now ? "ended" : "ends", expiry.Until.UtcDateTime, AdviceFor(expiry));
        }
    }

    private string AdviceFor(CertificateExpiry expiry) => expiry.Use switch
    {
        CertificateUse.Authority =>
            "Run `pbm certs rotate`, which creates a new certificate authority and prints the steps to switch to it.",
        CertificateUse.Gateway => "Replace the certificate in the files of mesh.gateway.tls. This node reloads the files automatically.",
        _ => $"Create a new certificate with `pbm certs node {_node.Name}`. This node reloads the files automatically.",
    };

    private static bool Differs(TlsMaterial one, TlsMaterial other) =>
        one.Own.Thumbprint != other.Own.Thumbprint
        || !one.Authorities.Select(authority => authority.Thumbprint)
            .SequenceEqual(other.Authorities.Select(authority => authority.Thumbprint));
}
