using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using Mesh.Gateway.Configuration;
using Mesh.Transport;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Mesh.Gateway.Connections;

/// <summary>
/// The certificate that the gateway presents to TLS clients. It can be replaced while it is in use, and is reloaded when its files
/// change. Thread-safe.
/// </summary>
internal sealed class ServerCertificate(TlsFiles files) : ICertificateSource, IReloadableCertificate
{
    private static readonly List<SslApplicationProtocol> Protocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11];

    private readonly Lock _gate = new();
    private volatile SslStreamCertificateContext _current = files.Load();
    private TlsFiles _files = files;

    /// <inheritdoc/>
    public IEnumerable<CertificateExpiry> Certificates => [Expiry];

    private CertificateExpiry Expiry => CertificateExpiry.Of(CertificateUse.Gateway, _current.TargetCertificate);

    /// <summary>Loads the certificate for all later connections from these files.</summary>
    /// <exception cref="CryptographicException">They can't be used; the last certificate stays in use.</exception>
    internal void Replace(TlsFiles files)
    {
        lock (_gate)
        {
            _current = files.Load();
            _files = files;
        }
    }

    /// <inheritdoc/>
    public (CertificateExpiry? Taken, string? Fault) Reload()
    {
        lock (_gate)
        {
            try
            {
                var read = _files.Load();
                if (Shown(read).SequenceEqual(Shown(_current)))
                {
                    return (null, null);
                }

                _current = read;
                return (Expiry, null);
            }
            catch (CryptographicException fault)
            {
                return (null, $"mesh.gateway.tls: {fault.Message}.");
            }
        }
    }

    /// <summary>Makes an endpoint use TLS 1.3 or 1.2, with HTTP/2 or HTTP/1.1.</summary>
    internal void Serve(ListenOptions listen)
    {
        listen.Protocols = HttpProtocols.Http1AndHttp2;
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = _ => new(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = _current,
                EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                ApplicationProtocols = Protocols,
            }),
        });
    }

    private static IEnumerable<string> Shown(SslStreamCertificateContext context) =>
        context.IntermediateCertificates.Prepend(context.TargetCertificate).Select(one => one.Thumbprint);
}
