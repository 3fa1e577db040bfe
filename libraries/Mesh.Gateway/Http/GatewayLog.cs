using System.Net;

namespace Mesh.Gateway.Http;

/// <summary>Log messages of the gateway: events 3000 to 3099 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class GatewayLog
{
    /// <summary>Logs that a gateway with a server of its own has no TLS.</summary>
    public static void TokensUnencrypted(this ILogger log, Uri gateway) => log.TokensUnencrypted(gateway, "mesh.gateway.tls");

    [LoggerMessage(
        3000,
        LogLevel.Error,
        "Unexpected gateway error in request {RequestId}. The request may have run. Report this error with the exception.")]
    public static partial void GatewayFailed(this ILogger log, Exception fault, string requestId);

    [LoggerMessage(
        3001,
        LogLevel.Warning,
        "Refused a gateway connection from {Address}: {Refusal}. If the traffic is legitimate, raise that limit.")]
    public static partial void GatewayRefused(this ILogger log, IPAddress address, string refusal);

    [LoggerMessage(
        3002,
        LogLevel.Warning,
        "Anonymous access is enabled: anyone who can reach {Gateway} has full access. "
        + "To require tokens, configure mesh.access.tokens and remove mesh.gateway.anonymous = on.")]
    public static partial void GatewayOpen(this ILogger log, Uri gateway);

    [LoggerMessage(
        3003,
        LogLevel.Warning,
        "Tokens are sent unencrypted to {Gateway}, and can be read on the network. "
        + "Configure {Missing}, or use a TLS proxy on this machine.")]
    public static partial void TokensUnencrypted(this ILogger log, Uri gateway, string missing);

    [LoggerMessage(
        3004,
        LogLevel.Warning,
        "Gateway connection limit reached (mesh.gateway.limits.max-connections is {Most}). "
        + "The connection that was idle the longest was closed to accept a new one. If the traffic is legitimate, raise the limit.")]
    public static partial void GatewayDisplaced(this ILogger log, int most);

    [LoggerMessage(
        3005,
        LogLevel.Warning,
        "Failed to forward a request to the upstream {Upstream} ({Cause}). Check its instances with \"pbm mesh upstreams\". "
        + "Details: {Why}")]
    public static partial void ForwardFailed(this ILogger log, string upstream, string cause, string why);

    [LoggerMessage(
        3006,
        LogLevel.Warning,
        "The gateway rejects all callers at {Gateway}, because no tokens are configured. "
        + "Access without a token works only for local development. Configure mesh.access.tokens or mesh.gateway.jwt, "
        + "or set mesh.gateway.anonymous = on to give every caller full access.")]
    public static partial void GatewayClosed(this ILogger log, Uri gateway);

    [LoggerMessage(
        3007,
        LogLevel.Information,
        "Local callers have full access at {Gateway}, because the environment is Development. "
        + "Other environments require tokens (mesh.access.tokens, mesh.gateway.jwt) or mesh.gateway.anonymous = on.")]
    public static partial void GatewayInDevelopment(this ILogger log, Uri gateway);

    [LoggerMessage(3008, LogLevel.Error, "A Mesh call in an endpoint failed with {Code}, and the caller got problem details")]
    public static partial void EndpointCallFailed(this ILogger log, Exception exception, string code);

    [LoggerMessage(
        3012,
        LogLevel.Warning,
        "Authentication failed with an exception in the scheme {Scheme}, so the request has no user of that scheme. Check the scheme's "
        + "settings and its identity provider.")]
    public static partial void SchemeFailed(this ILogger log, Exception exception, string scheme);

    [LoggerMessage(
        3013,
        LogLevel.Warning,
        "Event withheld from an HTTP listener: an event type of '{Topic}' has an [Authorize] that this node did not check. Listen "
        + "through a node that has the publisher's version of the type. If the topic's base type has [AllowAnonymous], remove that attribute.")]
    public static partial void EventWithheld(this ILogger log, string topic);
}
