using System.Collections.Immutable;
using System.Net;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>The settings for forwarding HTTP requests to upstreams (<c>mesh.http</c>).</summary>
/// <param name="ConnectTimeout">The timeout for connecting to an instance.</param>
/// <param name="Forwarded">How the gateway treats a caller's <c>X-Forwarded</c> headers: <c>set</c>, <c>append</c> or <c>off</c>.</param>
/// <param name="MaxProbes">The maximum number of health checks that this node runs concurrently.</param>
/// <param name="Store">The directory in which registered upstreams are saved. With an empty string, they are kept only in memory.</param>
/// <param name="DnsServers">
/// The DNS servers that resolve the names of upstreams. With an empty list, the system's DNS servers are used.
/// </param>
internal sealed record HttpOptions(
    TimeSpan ConnectTimeout, string Forwarded, int MaxProbes, string Store, ImmutableArray<IPEndPoint> DnsServers)
{
    public static HttpOptions Read(SettingsReader settings) => new(
        settings.Duration("mesh.http.connect-timeout", TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(1)),
        settings.Choice("mesh.http.forwarded", ["set", "append", "off"]),
        settings.Number("mesh.http.max-probes", 1, 4_096),
        settings.Text("mesh.http.store"),
        ReadDnsServers(settings));

    private static ImmutableArray<IPEndPoint> ReadDnsServers(SettingsReader settings)
    {
        const string Path = "mesh.http.dns-servers";
        const int DnsPort = 53;
        var servers = ImmutableArray.CreateBuilder<IPEndPoint>();
        foreach (var text in settings.List(Path))
        {
            // A plain number would be parsed as an address, too.
            if (text.ContainsAny('.', ':') && IPEndPoint.TryParse(text, out var server))
            {
                servers.Add(server.Port == 0 ? new IPEndPoint(server.Address, DnsPort) : server);
            }
            else
            {
                settings.Fault(Path, Setting.Show(text), "a list of IP addresses, each with a port unless the port is 53");
            }
        }

        return servers.ToImmutable();
    }
}
