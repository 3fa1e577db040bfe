using System.Net;
using Mesh.Gateway.Http;
using Mesh.Primitives;
using Mesh.Upstreams;

namespace Mesh.Gateway.Access;

/// <summary>
/// Protects a gateway without authentication from pages in a browser of this machine. Rejects requests for a host name that the
/// page's owner has pointed at this machine (DNS rebinding), and requests from pages of other origins.
/// </summary>
internal static class HostGuard
{
    private const string Wanted =
        "localhost, a loopback address, NAME.mesh or the host name of an upstream. To accept any host, set mesh.gateway.anonymous = on";

    /// <summary>Why a request is rejected; null for one that may continue.</summary>
    internal static GatewayFault? FaultOf(HttpContext context, UpstreamTable table)
    {
        var host = context.Request.Host;
        if (host.HasValue && !IsOurs(host.Host, table)) // browsers always send one
        {
            return Foreign($"The Host {Shown(host.Host)} is not allowed; it must be {Wanted}.");
        }

        var origin = context.Request.Headers.Origin;
        return origin.Count == 0 || (Uri.TryCreate(origin.ToString(), UriKind.Absolute, out var page) && IsOurs(page.Host, table))
            ? null
            : Foreign($"The Origin {Shown(origin.ToString())} is not allowed; its host must be {Wanted}.");
    }

    /// <summary>A text of a caller, as faults quote it.</summary>
    internal static string Shown(string text) => text.Length > 64 ? $"\"{text[..64]}…\"" : $"\"{text}\"";

    private static bool IsOurs(string host, UpstreamTable table) =>
        HostName.AreSame(host, "localhost")
        || HostName.WithoutDot(host).EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address))
        || HostRoute.IsUpstreamHost(host, table);

    private static GatewayFault Foreign(string detail) => new(StatusCodes.Status403Forbidden, "foreign-host", detail);
}
