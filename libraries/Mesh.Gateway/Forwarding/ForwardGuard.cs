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
                "The gateway does not support CONNECT tunnels. Send a plain HTTP request instead.");
        }

        var known = HttpMethods.GetCanonicalizedValue(request.Method);
        if (known != request.Method && known.Equals(request.Method, StringComparison.OrdinalIgnoreCase))
        {
            return new(
                StatusCodes.Status400BadRequest,
                "bad-request",
                $"The method is {request.Method}; it must be {known}, because HTTP methods are case-sensitive.");
        }

        if (cluster is not null && request.Headers.Via.Any(via => via?.Contains(cluster, StringComparison.Ordinal) == true))
        {
            return new(StatusCodes.Status508LoopDetected, "loop",
                $"Forwarding loop detected: the Via header already contains {cluster}. An instance of this upstream points back to Mesh. "
                + "Correct its address.");
        }

        return null;
    }
}
