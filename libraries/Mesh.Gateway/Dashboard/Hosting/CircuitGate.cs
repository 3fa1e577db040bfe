using Mesh.Gateway.Configuration;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>
/// Limits how many pages are connected at a time, because the server keeps each of them up to date. Accepts only pages of this
/// node, and only WebSockets. Thread-safe.
/// </summary>
internal sealed class CircuitGate(GatewayOptions gateway)
{
    private const string Path = "/_blazor";

    private int _open;

    internal Task PassAsync(HttpContext context, RequestDelegate next) =>
        !context.Request.Path.StartsWithSegments(Path, StringComparison.Ordinal) ? next(context)
        : !IsOurs(context.Request) ? RefuseAsync(context, StatusCodes.Status403Forbidden,
            "The dashboard does not accept connections from pages of other origins.")
        : context.Request.Path != Path ? BeginAsync(context, next)
        : IsWebSocket(context) ? CountAsync(context, next)
        : RefuseAsync(context, StatusCodes.Status400BadRequest, "This endpoint requires a WebSocket connection.");

    /// <summary>
    /// Handles the request before a connection. It is refused while there is no room for one, so that the page knows at once.
    /// </summary>
    private Task BeginAsync(HttpContext context, RequestDelegate next) => Volatile.Read(ref _open) < gateway.Limits.Dashboards
        ? next(context)
        : RefuseAsync(context);

    private async Task CountAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            await (Interlocked.Increment(ref _open) <= gateway.Limits.Dashboards ? next(context) : RefuseAsync(context));
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    private Task RefuseAsync(HttpContext context) => RefuseAsync(
        context,
        StatusCodes.Status503ServiceUnavailable,
        $"This node has reached its limit of open dashboard pages (mesh.gateway.limits.dashboards = {gateway.Limits.Dashboards}). "
        + "Close a page, or use another node.");

    private static Task RefuseAsync(HttpContext context, int status, string why)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(why, context.RequestAborted);
    }

    /// <summary>Checks the origin: browsers let any page open a WebSocket, and report which page it is.</summary>
    private static bool IsOurs(HttpRequest request) =>
        request.Headers.Origin is not [{ } origin, ..]
        || (Uri.TryCreate(origin, UriKind.Absolute, out var page)
            && page.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase));

    private static bool IsWebSocket(HttpContext context) =>
        context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
        || context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true };
}
