using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Mesh.Upstreams;

/// <summary>A server that a DNS name resolves to.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Port">Its port.</param>
/// <param name="Weight">Its share relative to the others, 1 to 100.</param>
/// <param name="Host">The name that has this address: the target of an SRV record, otherwise the queried name.</param>
internal sealed record ResolvedServer(IPAddress Address, int Port, int Weight, string Host)
{
    /// <summary>0 for a server of the best priority; others get requests only when all with a lower number fail.</summary>
    public int Priority { get; init; }

    /// <summary>The instance's id: derived from the address, so that it is the same on all nodes.</summary>
    public string Id => string.Create(
        CultureInfo.InvariantCulture, $"{Address.ToString().Replace(':', '-')}-{Port}");

    /// <summary>The address and port, as written in a URL.</summary>
    public string Endpoint => new IPEndPoint(Address, Port).ToString();

    /// <summary>The address family.</summary>
    public AddressFamily Family => Address.AddressFamily;

    /// <summary>Creates the upstream's instance for this server.</summary>
    /// <param name="service">The upstream.</param>
    /// <param name="name">The name that resolved to this server.</param>
    public UpstreamInstance InstanceOf(string service, DnsName name) =>
        new(service, Id, new Uri($"{name.Scheme}://{Endpoint}"), Weight, string.Empty)
        { Host = name.AuthorityOf(this), Priority = Priority };
}
