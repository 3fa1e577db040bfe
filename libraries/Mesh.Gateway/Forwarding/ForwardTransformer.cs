using System.Globalization;
using Mesh.Gateway.Http;
using Mesh.Telemetry;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Yarp.ReverseProxy.Forwarder;

namespace Mesh.Gateway.Forwarding;

/// <summary>Adapts requests and responses on their way: addresses, and Mesh's own headers.</summary>
/// <param name="headers">Copies headers and sets <c>X-Forwarded</c>.</param>
/// <param name="via">This cluster's name in <c>Via</c>; null while the node is in no cluster.</param>
internal sealed class ForwardTransformer(HttpTransformer headers, Func<string?> via) : HttpTransformer
{
    // A placeholder until an instance is chosen.
    private static readonly Uri Placeholder = new("http://upstream");

    /// <summary>This cluster's name in <c>Via</c>; null while the node is in no cluster.</summary>
    internal string? ClusterName => via();

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        await headers.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        proxyRequest.RequestUri = Placeholder;
        proxyRequest.Headers.Host = null; // the instance's own
        if (httpContext.Request.Headers.Authorization is [{ } word] && Redaction.IsToken(word))
        {
            proxyRequest.Headers.Authorization = null; // a token for gateways, which this one did not ask for
        }

        if (ClusterName is { } name)
        {
            proxyRequest.Headers.TryAddWithoutValidation("Via", $"1.1 {name}");
        }

        var request = httpContext.Features.GetRequiredFeature<ForwardedRequest>();
        proxyRequest.Headers.Remove(GatewayHeaders.RequestId);
        proxyRequest.Headers.TryAddWithoutValidation(GatewayHeaders.RequestId, RequestId.Of(httpContext));
        request.Attach(proxyRequest);
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        var copies = await headers.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        if (proxyResponse is not null && httpContext.Features.Get<ForwardedRequest>() is { } request)
        {
            request.IsAnswered = true;
            HopHeaders.Drop(httpContext.Response.Headers, ConnectionOf(proxyResponse));
            httpContext.Response.Headers[GatewayHeaders.Instance] = request.Current?.Instance.Name;
            httpContext.Response.Headers[GatewayHeaders.Attempts] = request.Attempts.ToString(CultureInfo.InvariantCulture);
        }

        return copies;
    }

    private static StringValues ConnectionOf(HttpResponseMessage response) =>
        response.Headers.NonValidated.TryGetValues("Connection", out var values) ? new([.. values]) : default;

    public override ValueTask TransformResponseTrailersAsync(
        HttpContext httpContext, HttpResponseMessage proxyResponse, CancellationToken cancellationToken) =>
        headers.TransformResponseTrailersAsync(httpContext, proxyResponse, cancellationToken);
}
