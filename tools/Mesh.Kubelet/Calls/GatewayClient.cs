using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Mesh.Kubelet.Pods;

namespace Mesh.Kubelet.Calls;

/// <summary>Calls the gateway by the name of its Service: each connection goes to a pod that is ready as far as callers know.</summary>
internal sealed class GatewayClient : IDisposable
{
    private const int Port = 8080;

    private readonly Cluster _cluster;
    private readonly Random _random;
    private readonly HttpClient _http;

    /// <summary>Makes a client.</summary>
    /// <param name="cluster">Where the pods are.</param>
    /// <param name="authority">Whom it trusts.</param>
    /// <param name="token">Its token; null for none.</param>
    /// <param name="seed">The seed of its choice of pods.</param>
    internal GatewayClient(Cluster cluster, X509Certificate2 authority, string? token, int seed)
    {
        (_cluster, _random) = (cluster, new Random(seed));
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(authority);
        _http = new(new SocketsHttpHandler
        {
            ConnectCallback = (_, end) => ConnectAsync(end),
            PooledConnectionLifetime = TimeSpan.FromSeconds(2), // so that each pod gets some again
            SslOptions = new() { CertificateChainPolicy = trust },
        })
        {
            BaseAddress = new("https://mesh-gateway"),
            Timeout = TimeSpan.FromSeconds(30),
        };
        _http.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
    }

    /// <summary>Sends one request, once.</summary>
    /// <returns>The status and the body; the status 0 if there was no response, with the reason.</returns>
    internal async Task<(HttpStatusCode Status, string Body)> PostAsync(string service, string key, string body, string requestId)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, string.Create(CultureInfo.InvariantCulture, $"/v1/services/{service}/{key}"))
        {
            Content = new StringContent(body),
            Headers = { { "Mesh-Request-Id", requestId } },
        };
        try
        {
            using var response = await _http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (Exception fault) when (fault is HttpRequestException or OperationCanceledException)
        {
            return (0, $"{fault.Message} {fault.InnerException?.Message}");
        }
    }

    public void Dispose() => _http.Dispose();

    private async ValueTask<Stream> ConnectAsync(CancellationToken end)
    {
        var endpoints = _cluster.Endpoints;
        if (endpoints.Count == 0)
        {
            throw new HttpRequestException("No pod is ready.");
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoints[_random.Next(endpoints.Count)], Port, end);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException fault)
        {
            socket.Dispose();
            throw new HttpRequestException(fault.Message, fault);
        }
    }
}
