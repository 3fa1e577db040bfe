using System.Net;
using System.Net.Sockets;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>Detects addresses that lead back to a gateway of Mesh.</summary>
internal static class GatewayLoop
{
    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the gateway at an address, as host and port; null when no known gateway is there.</summary>
    internal static async Task<string?> FindAsync(Uri address, IEnumerable<GatewayEntry> gateways)
    {
        var near = gateways.Where(gateway => gateway.Ports.Contains(address.Port)).ToArray();
        if (near.Length == 0)
        {
            return null;
        }

        var addresses = await AddressesAsync(address.DnsSafeHost);
        foreach (var host in near.SelectMany(gateway => gateway.Hosts))
        {
            if (string.Equals(host, address.DnsSafeHost, StringComparison.OrdinalIgnoreCase)
                || (await AddressesAsync(host)).Any(one => addresses.Any(other => AreSame(one, other))))
            {
                return $"{host}:{address.Port}";
            }
        }

        return null;
    }

    // A loopback address means another machine on each node, but on the gateway's machine it means the gateway.
    private static bool AreSame(IPAddress one, IPAddress other) =>
        one.Equals(other) || (IPAddress.IsLoopback(one) && IPAddress.IsLoopback(other));

    private static async Task<IPAddress[]> AddressesAsync(string host)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return [address];
        }

        try
        {
            using var timeout = new CancellationTokenSource(ResolveTimeout);
            return await Dns.GetHostAddressesAsync(host, timeout.Token);
        }
        catch (Exception unknown) when (unknown is SocketException or OperationCanceledException or ArgumentException)
        {
            return []; // a name that can't be resolved leads to no gateway
        }
    }
}
