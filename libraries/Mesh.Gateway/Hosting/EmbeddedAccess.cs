using Mesh.Configuration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Http;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace Mesh.Gateway.Hosting;

/// <summary>
/// Decides who may use an embedded gateway, once the application's server listens. Callers must be authenticated, except in development: a
/// proxy on this machine may forward remote requests, which then look like local ones.
/// </summary>
internal static class EmbeddedAccess
{
    private const string Loopback = "127.0.0.1";
    private const string Anywhere = "0.0.0.0";

    /// <summary>Called when the application has started.</summary>
    /// <param name="host">The application's services.</param>
    /// <param name="access">The gateway's access rules.</param>
    /// <param name="gateway">The gateway's options.</param>
    /// <param name="prefix">Where the gateway is.</param>
    /// <param name="route">Finds the gateway's endpoint in the application.</param>
    /// <param name="admitsUsers">Whether the application's policies admit users to the dashboard.</param>
    internal static void Judge(
        IServiceProvider host, GatewayAccess access, GatewayOptions gateway, string prefix, Func<Endpoint?> route, bool admitsUsers = false)
    {
        var addresses = host.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];
        var reachable = FirstReachable(addresses);
        if (reachable is null && host.GetRequiredService<IHostEnvironment>().IsDevelopment())
        {
            access.IsInDevelopment = true;
            access.ListensOn(Loopback);
        }

        var log = host.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh.Gateway");
        var local = addresses.Select(BindingAddress.Parse).Select(UrlOf).FirstOrDefault(new Uri("http://localhost"));
        var url = new Uri(reachable ?? local, prefix);
        if (access.GuardsHosts)
        {
            log.GatewayInDevelopment(url);
        }
        else if (access.IsOpen)
        {
            if (reachable is not null && !HasPolicy(route()))
            {
                log.GatewayOpen(url);
            }
        }
        else if (gateway.Jwt is null && !access.HasTokens)
        {
            if (!admitsUsers)
            {
                log.GatewayClosed(url);
            }
        }
        else if (FirstReachable(addresses.Where(IsUnencrypted)) is { } unencrypted)
        {
            log.TokensUnencrypted(new Uri(unencrypted, prefix), "an https address for the application");
        }
    }

    /// <summary>Returns the first address that other machines reach; null if there is none, as for a server in a test's memory.</summary>
    internal static Uri? FirstReachable(IEnumerable<string> addresses) => addresses
        .Select(BindingAddress.Parse)
        .Where(address => address.IsUnixPipe || address.IsNamedPipe || !NodeOptionsReader.IsLoopback(address.Host.Trim('[', ']')))
        .Select(UrlOf)
        .FirstOrDefault();

    private static Uri UrlOf(BindingAddress address) => new UriBuilder(
        address.Scheme, Uri.CheckHostName(address.Host) == UriHostNameType.Unknown ? Anywhere : address.Host, address.Port).Uri;

    private static bool IsUnencrypted(string address) =>
        BindingAddress.Parse(address) is { Scheme: "http", IsUnixPipe: false, IsNamedPipe: false };

    /// <summary>Whether the application's own policies decide who reaches the gateway.</summary>
    private static bool HasPolicy(Endpoint? route) => route?.Metadata is { } metadata
        && metadata.GetMetadata<IAllowAnonymous>() is null
        && (metadata.GetMetadata<IAuthorizeData>() is not null || metadata.GetMetadata<AuthorizationPolicy>() is not null);
}
