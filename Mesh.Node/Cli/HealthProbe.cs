using System.Collections.Immutable;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Gateway.Configuration;
using Mesh.Primitives;

namespace Mesh.Node.Cli;

/// <summary>Checks whether a running node is ready: the health check of the container, because the image has no curl.</summary>
internal static class HealthProbe
{
    /// <summary>Returns 0 when the node is ready, otherwise 1. Prints the node's response, or why it can't be reached.</summary>
    internal static async Task<int> RunAsync(Uri? url, ImmutableArray<HoconSource> sources, CommandEnvironment around)
    {
        var gateway = url?.Scheme == Uri.UriSchemeHttp ? null : Configured(sources, around.Environment); // only if needed: it takes longest
        url ??= new Uri(gateway!.Url, "health/ready");
        using var timeout = new CancellationTokenSource(around.HealthTimeout);
        try
        {
            var answer = await AskAsync(url, gateway?.Tls, timeout.Token).ConfigureAwait(false);
            await around.Out.WriteLineAsync(answer).ConfigureAwait(false);
            return answer.StartsWith("HTTP/1.1 200 ", StringComparison.Ordinal) ? 0 : 1;
        }
        catch (Exception fault) when (fault is SocketException or IOException or OperationCanceledException
            or AuthenticationException or CryptographicException)
        {
            await around.Error.WriteLineAsync($"Health check failed: {url} did not answer: {fault.Message}").ConfigureAwait(false);
            return 1;
        }
    }

    /// <summary>
    /// Sends one GET over its own connection, and returns the raw response. An <c>HttpClient</c> would more than double the
    /// processor time of a check, which every container of the cluster runs every five seconds.
    /// </summary>
    private static async Task<string> AskAsync(Uri url, TlsFiles? tls, CancellationToken cancellation)
    {
        using var connection = new TcpClient();
        LoopbackConnections.DisableRetries(connection.Client, url.Host);
        await connection.ConnectAsync(url.Host, url.Port, cancellation).ConfigureAwait(false);
        Stream stream = connection.GetStream();
        if (url.Scheme == Uri.UriSchemeHttps)
        {
            stream = await SecureAsync(stream, url.Host, tls, cancellation).ConfigureAwait(false);
        }

        var request = $"GET {url.PathAndQuery} HTTP/1.1\r\nHost: {url.Authority}\r\nConnection: close\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(request), cancellation).ConfigureAwait(false);
        using var reader = new StreamReader(stream, Encoding.UTF8);
        return await reader.ReadToEndAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// The node must present exactly a certificate that the configuration names, whatever its issuer and names are. Without a
    /// configured certificate, it must present one that this machine trusts.
    /// </summary>
    private static async Task<Stream> SecureAsync(Stream stream, string host, TlsFiles? tls, CancellationToken cancellation)
    {
        var own = tls is null ? null : Identity.PemFile.ReadCertificates(tls.Certificate);
        var secure = new SslStream(stream);
        await secure.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = host,
                RemoteCertificateValidationCallback = (_, shown, _, errors) => own is null
                    ? errors == SslPolicyErrors.None
                    : shown is not null && own.Any(one => shown.GetRawCertData().AsSpan().SequenceEqual(one.RawDataMemory.Span)),
            },
            cancellation).ConfigureAwait(false);
        return secure;
    }

    /// <summary>Reads the gateway's options; the rest of the configuration need not be valid.</summary>
    private static GatewayOptions Configured(ImmutableArray<HoconSource> sources, Func<string, string?> environment)
    {
        var config = MeshConfig.Load(sources, environment).Config ?? MeshConfig.Reference(environment);
        return GatewayOptions.Read(new SettingsReader(config, Config.Empty));
    }
}
