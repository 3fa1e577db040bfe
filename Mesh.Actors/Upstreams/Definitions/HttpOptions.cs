using System.Collections.Immutable;
using System.Net;

namespace Mesh.Configuration;

/// <summary>The settings for forwarding HTTP requests to upstreams (<c>mesh.http</c>).</summary>
/// <param name="ConnectTimeout">The timeout for connecting to an instance.</param>
/// <param name="Forwarded">How the gateway treats a caller's <c>X-Forwarded</c> headers: <c>set</c>, <c>append</c> or <c>off</c>.</param>
/// <param name="MaxProbes">The maximum number of health checks that this node runs concurrently.</param>
/// <param name="Store">The directory in which registered upstreams are saved. With an empty string, they are kept only in memory.</param>
/// <param name="DnsServers">
/// The DNS servers that resolve the names of upstreams. With an empty list, the system's DNS servers are used.
/// </param>
internal sealed record HttpOptions(
    TimeSpan ConnectTimeout, string Forwarded, int MaxProbes, string Store, ImmutableArray<IPEndPoint> DnsServers);
