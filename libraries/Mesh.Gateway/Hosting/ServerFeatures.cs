using System.Collections.Immutable;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Mesh.Gateway.Hosting;

/// <summary>
/// The server's features of a request, without those that an application adds: its caller, its route, its antiforgery tokens.
/// </summary>
internal static class ServerFeatures
{
    /// <summary>Listed, because an application and its libraries can add any others.</summary>
    private static readonly ImmutableArray<Type> Types =
    [
        typeof(IHttpRequestFeature), typeof(IHttpRequestBodyDetectionFeature), typeof(IHttpRequestIdentifierFeature),
        typeof(IHttpRequestLifetimeFeature), typeof(IHttpRequestTrailersFeature), typeof(IHttpMaxRequestBodySizeFeature),
        typeof(IHttpMinRequestBodyDataRateFeature), typeof(IHttpBodyControlFeature), typeof(IFormFeature), // a body can be read only once
        typeof(IHttpResponseFeature), typeof(IHttpResponseBodyFeature), typeof(IHttpResponseTrailersFeature),
        typeof(IHttpMinResponseDataRateFeature), typeof(IHttpResetFeature),
        typeof(IHttpUpgradeFeature), typeof(IHttpExtendedConnectFeature), typeof(IHttpWebSocketFeature),
        typeof(IHttpConnectionFeature), typeof(ITlsConnectionFeature), typeof(IConnectionTransportFeature),
        typeof(IConnectionLifetimeFeature), typeof(IConnectionLifetimeNotificationFeature),
    ];

    /// <summary>Returns these features of a request alone.</summary>
    internal static FeatureCollection Of(IFeatureCollection request)
    {
        var features = new FeatureCollection(Types.Length);
        foreach (var type in Types)
        {
            if (request[type] is { } feature)
            {
                features[type] = feature;
            }
        }

        return features;
    }
}
