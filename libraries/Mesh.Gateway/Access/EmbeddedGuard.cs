using Mesh.Gateway.Http;
using Mesh.Primitives;
using Microsoft.AspNetCore.Connections.Features;

namespace Mesh.Gateway.Access;

/// <summary>Protects a gateway that is embedded in a user's application and requires no token.</summary>
internal static class EmbeddedGuard
{
    private const string Wanted =
        "and no authentication is configured. Configure tokens (mesh.access.tokens, mesh.gateway.jwt), "
        + "or set mesh.gateway.anonymous = on to give every caller full access.";

    /// <summary>The headers that the usual proxies add, and those that ASP.NET Core's middleware renames them to.</summary>
    private static readonly string[] Marks =
        ["Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Original-For", "X-Original-Host", "X-Real-IP", "Via"];

    /// <summary>
    /// Why a request is rejected while all local callers are trusted: it came from another machine (the application's server may have
    /// opened more addresses since it started), or through a proxy, whose callers may be remote.
    /// </summary>
    internal static GatewayFault? FaultOfSender(HttpContext context) =>
        Array.Find(Marks, context.Request.Headers.ContainsKey) is { } mark
            ? new(StatusCodes.Status403Forbidden, "proxied", $"The request came through a proxy ({mark}), {Wanted}")
        : !IsFromHere(context) ? new(StatusCodes.Status403Forbidden, "foreign-caller", $"The request came from another machine, {Wanted}")
        : null;

    /// <summary>
    /// Why a request is rejected while all callers are trusted: a page of another origin sent it, with the cookies of the application's
    /// user.
    /// </summary>
    internal static GatewayFault? FaultOfOrigin(HttpRequest request)
    {
        var origin = request.Headers.Origin;
        return origin.Count == 0 || (Uri.TryCreate(origin.ToString(), UriKind.Absolute, out var page) && IsAt(page, request.Host))
            ? null
            : new(StatusCodes.Status403Forbidden, "foreign-host",
                $"The Origin {HostGuard.Shown(origin.ToString())} does not match the Host "
                + $"{HostGuard.Shown(request.Host.Value ?? string.Empty)}. "
                + "Send the request from a page of this application, or configure tokens. "
                + "A reverse proxy must forward the original Host header.");
    }

    private static bool IsAt(Uri page, HostString host) =>
        HostName.AreSame(page.Host, host.Host) && (host.Port is { } port ? page.Port == port : page.IsDefaultPort);

    // Without an address it came through a socket file or a pipe, or from a test in this process, which has no connection.
    private static bool IsFromHere(HttpContext context) => context.Connection.RemoteIpAddress is { } address
        ? Loopback.Has(address)
        : context.Features.Get<IConnectionTransportFeature>() is null;
}
