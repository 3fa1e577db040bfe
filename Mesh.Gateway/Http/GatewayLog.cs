using System.Net;

namespace Mesh.Gateway.Http;

/// <summary>Log messages of the gateway: events 3000 to 3099 of <c>docs/logs.md</c>.</summary>
internal static partial class GatewayLog
{
    /// <summary>Logs that a gateway with a server of its own has no TLS.</summary>
    public static void TokensUnencrypted(this ILogger log, Uri gateway) => log.TokensUnencrypted(gateway, "mesh.gateway.tls");

    [LoggerMessage(3000, LogLevel.Error, "Request {RequestId} failed in the gateway.")]
    public static partial void GatewayFailed(this ILogger log, Exception fault, string requestId);

    [LoggerMessage(3001, LogLevel.Warning, "Refused a connection of {Address} to the gateway: {Refusal}")]
    public static partial void GatewayRefused(this ILogger log, IPAddress address, string refusal);

    [LoggerMessage(3002, LogLevel.Warning, "Whoever reaches {Gateway} may do everything: mesh.gateway.anonymous is on")]
    public static partial void GatewayOpen(this ILogger log, Uri gateway);

    [LoggerMessage(3003, LogLevel.Warning, "Tokens come to {Gateway} unencrypted: there is no {Missing}")]
    public static partial void TokensUnencrypted(this ILogger log, Uri gateway, string missing);

    [LoggerMessage(
        3004,
        LogLevel.Warning,
        "Closed the connection that was idle for longest, for a new one: mesh.gateway.limits.max-connections is {Most}")]
    public static partial void GatewayDisplaced(this ILogger log, int most);

    [LoggerMessage(3005, LogLevel.Warning, "A request to {Upstream} failed ({Cause}): {Why}")]
    public static partial void ForwardFailed(this ILogger log, string upstream, string cause, string why);

    [LoggerMessage(
        3006,
        LogLevel.Warning,
        "Nobody may use {Gateway}: nobody has a token (mesh.access.tokens, mesh.gateway.jwt), "
        + "and without one it is for development on this machine only; mesh.gateway.anonymous = on lets everybody do everything")]
    public static partial void GatewayClosed(this ILogger log, Uri gateway);

    [LoggerMessage(
        3007,
        LogLevel.Information,
        "Local callers have full access at {Gateway}, for development only; in other environments than Development callers need tokens "
        + "(mesh.access.tokens, mesh.gateway.jwt), or mesh.gateway.anonymous = on")]
    public static partial void GatewayInDevelopment(this ILogger log, Uri gateway);
}
