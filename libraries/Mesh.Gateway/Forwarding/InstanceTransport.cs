using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Mesh.Gateway.Http;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>The pooled connections to instances, without redirects, cookies or proxies. Thread-safe.</summary>
internal sealed class InstanceTransport : IDisposable
{
    // Limits how long the old address of a server that moved stays in use, and how long a pool outlives its instance.
    private static readonly TimeSpan ConnectionLife = TimeSpan.FromMinutes(5);

    private readonly Func<string, Encoding> _encodingOf;
    private readonly HttpMessageInvoker _requests;
    private readonly HttpMessageInvoker _fresh;
    private readonly HttpMessageInvoker _probes;

    /// <param name="options">The connect timeout, among others.</param>
    /// <param name="trust">The certificates to trust; null for those that the system trusts.</param>
    /// <param name="encodingOf">How the server has decoded a request's header; null for the gateway's own server.</param>
    public InstanceTransport(HttpOptions options, X509ChainPolicy? trust = null, Func<string, Encoding>? encodingOf = null)
    {
        _encodingOf = encodingOf ?? HeaderBytes.EncodingOf;
        _requests = new HttpMessageInvoker(Handler(options.ConnectTimeout, ConnectionLife, TimeSpan.FromMinutes(1), trust));
        _fresh = new HttpMessageInvoker(Handler(options.ConnectTimeout, TimeSpan.Zero, TimeSpan.Zero, trust));
        _probes = new HttpMessageInvoker(Handler(options.ConnectTimeout, ConnectionLife, TimeSpan.FromSeconds(15), trust));
    }

    /// <summary>Connections for forwarded requests.</summary>
    internal HttpMessageInvoker Requests => _requests;

    /// <summary>A new connection for each request.</summary>
    internal HttpMessageInvoker Fresh => _fresh;

    /// <summary>Connections for probes, which never wait behind requests.</summary>
    internal HttpMessageInvoker Probes => _probes;

    public void Dispose()
    {
        _requests.Dispose();
        _fresh.Dispose();
        _probes.Dispose();
    }

    // If a request sets Host, the certificate is checked against that name, whatever address the request goes to.
    private SocketsHttpHandler Handler(TimeSpan connectTimeout, TimeSpan life, TimeSpan idle, X509ChainPolicy? trust) => new()
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        AutomaticDecompression = System.Net.DecompressionMethods.None,
        ActivityHeadersPropagator = null, // see AttemptSpan
        EnableMultipleHttp2Connections = true,
        ConnectTimeout = connectTimeout,
        ConnectCallback = InstanceConnection.OpenAsync,
        RequestHeaderEncodingSelector = (name, _) => _encodingOf(name),
        ResponseHeaderEncodingSelector = static (name, _) => HeaderBytes.EncodingOf(name),
        PooledConnectionLifetime = life,
        PooledConnectionIdleTimeout = idle,
        SslOptions = new SslClientAuthenticationOptions { CertificateChainPolicy = trust },
    };
}
