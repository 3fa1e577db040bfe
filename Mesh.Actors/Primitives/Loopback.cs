using System.Net;

namespace Mesh.Primitives;

/// <summary>Recognizes loopback addresses.</summary>
internal static class Loopback
{
    /// <summary>
    /// Whether an address is a loopback address in any notation: an IPv6 socket shows 127.0.0.2 as ::ffff:127.0.0.2, and among such mapped
    /// addresses .NET recognizes only 127.0.0.1.
    /// </summary>
    public static bool Has(IPAddress address) => IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
