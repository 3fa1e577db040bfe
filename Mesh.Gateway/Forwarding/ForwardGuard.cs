using Mesh.Gateway.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Forwarding;

/// <summary>Rejects requests that must not be forwarded.</summary>
internal static class ForwardGuard
{
    /// <summary>Why a request is rejected; null for one that may continue.</summary>
    /// <param name="context">The request.</param>
    /// <param name="cluster">This cluster's name in <c>Via</c>; null while the node is in no cluster.</param>
    internal static GatewayFault? FaultOf(HttpContext context, string? cluster)
    {
        var request = context.Request;

        // A WebSocket over HTTP/2.
        if (HttpMethods.IsConnect(request.Method) && context.Features.Get<IHttpExtendedConnectFeature>() is not { IsExtendedConnect: true })
        {
            return new(StatusCodes.Status405MethodNotAllowed, "method-not-allowed",
                "CONNECT asks for a tunnel; wanted a request that can be forwarded.");
        }

        var known = HttpMethods.GetCanonicalizedValue(request.Method);
        if (known != request.Method && known.Equals(request.Method, StringComparison.OrdinalIgnoreCase))
        {
            return new(
                StatusCodes.Status400BadRequest,
                "bad-request",
                $"The method is {request.Method}; wanted {known}: methods have a letter case.");
        }

        if (cluster is not null && request.Headers.Via.Any(via => via?.Contains(cluster, StringComparison.Ordinal) == true))
        {
            return new(StatusCodes.Status508LoopDetected, "loop",
                $"Via names {cluster}: the request has been here before. An instance of this upstream leads back to Mesh.");
        }

        return null;
    }
}
