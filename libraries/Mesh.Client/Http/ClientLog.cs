using Microsoft.Extensions.Logging;

namespace Mesh.Client;

/// <summary>Log events of the client: 3200 to 3299 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ClientLog
{
    [LoggerMessage(3200, LogLevel.Warning, "A request to the gateway {Gateway} failed, so other gateways are preferred: {Cause}")]
    public static partial void RequestToGatewayFailed(this ILogger log, Uri gateway, string cause);
}
