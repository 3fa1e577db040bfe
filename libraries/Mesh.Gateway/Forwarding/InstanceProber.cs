using System.Globalization;
using System.Net;
using Mesh.Configuration;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>Probes instances with <c>GET</c>, as the checks of their upstreams define.</summary>
internal sealed class InstanceProber(InstanceTransport transport, MeshOptions options, TimeProvider clock) : IInstanceProber
{
    private const int MaxBodyBytes = 4096;
    private const string Agent = "mesh-probe";
    private const string ProberHeader = "Mesh-Prober";

    public async Task<ProbeResult> ProbeAsync(UpstreamInstance instance, UpstreamDefinition upstream)
    {
        var check = upstream.Check;
        var began = clock.GetTimestamp();
        using var timeout = new CancellationTokenSource(check.Timeout, clock);
        try
        {
            using var request = RequestOf(instance, upstream);
            using var response = await transport.Probes.SendAsync(request, timeout.Token).ConfigureAwait(false);
            var took = clock.GetElapsedTime(began);
            var status = (int)response.StatusCode;
            if (!check.Status.Contains(status))
            {
                return new(ProbeOutcome.Failed, took, $"status {status}, expected {check.Status}");
            }

            var isGood = check.Body.Length == 0
                || (await BeginningAsync(response, timeout.Token).ConfigureAwait(false)).Contains(check.Body, StringComparison.Ordinal);
            return isGood
                ? new(ProbeOutcome.Passed, took, $"status {status}")
                : new(ProbeOutcome.Failed, took, $"status {status}, but the body does not contain \"{check.Body}\"");
        }
        catch (OperationCanceledException)
        {
            var found = timeout.IsCancellationRequested
                ? string.Create(CultureInfo.InvariantCulture, $"no answer within {check.Timeout.TotalMilliseconds:0} ms")
                : "no connection within the connect timeout"; // the handler's own, which may be shorter
            return new(ProbeOutcome.TimedOut, clock.GetElapsedTime(began), found);
        }
        catch (Exception fault) when (fault is HttpRequestException or IOException or InvalidOperationException or UriFormatException)
        {
            return new(ProbeOutcome.ConnectionFailed, clock.GetElapsedTime(began), fault.Message.TrimEnd('.'));
        }
    }

    private HttpRequestMessage RequestOf(UpstreamInstance instance, UpstreamDefinition upstream)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, InstanceAddress.Of(instance.Address, upstream.Check.Path))
        {
            Version = upstream.Http2 ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = upstream.Http2 ? HttpVersionPolicy.RequestVersionExact : HttpVersionPolicy.RequestVersionOrHigher,
        };
        request.Headers.Host = instance.Host;
        request.Headers.TryAddWithoutValidation("User-Agent", Agent);
        request.Headers.TryAddWithoutValidation(ProberHeader, options.Node.Name);
        return request;
    }

    private static async Task<string> BeginningAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var body = await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        var bytes = new byte[MaxBodyBytes];
        var read = await body.ReadAtLeastAsync(bytes, MaxBodyBytes, throwOnEndOfStream: false, cancellation).ConfigureAwait(false);
        return System.Text.Encoding.UTF8.GetString(bytes, 0, read);
    }
}
