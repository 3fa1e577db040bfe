using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>Reads <c>mesh.cluster</c>, and supplies the defaults that differ in replica mode.</summary>
internal static class ClusterOptionsReader
{
    public const string Postgres = "mesh.cluster.postgres";

    public const string Port = "mesh.node.port";
    public const string DataPort = "mesh.node.data-port";
    public const string PbmPort = "petabridge.cmd.port";

    private const int MaxNameLength = 63;

    /// <summary>Returns whether <see cref="Postgres"/> is set.</summary>
    public static bool HasDatabase(SettingsReader settings) => settings.Text(Postgres).Length > 0;

    /// <summary>Returns whether the node runs in replica mode. A node that also has seeds is about to move to that mode.</summary>
    public static bool IsReplica(SettingsReader settings) => HasDatabase(settings) && settings.List("mesh.node.seeds").IsEmpty;

    /// <summary>Reads <c>mesh.cluster.name</c>; returns null if it is empty.</summary>
    public static string? ReadName(SettingsReader settings)
    {
        const string Path = "mesh.cluster.name";
        var name = settings.Text(Path);
        if (name.Length > 0 && !NodeIdentity.IsName(name))
        {
            settings.Fault(Path, Setting.Show(name), "empty, or 1 to 63 letters, digits, '-', '_' and '.'");
        }

        return name.Length > 0 ? name : null;
    }

    /// <summary>Returns the keys of the ports that a replica replaces with free ports if they are in use.</summary>
    public static ImmutableArray<string> GetFlexiblePorts(SettingsReader settings) =>
        IsReplica(settings) ? [.. new[] { Port, DataPort, PbmPort }.Where(key => !settings.IsGiven(key))] : [];

    /// <summary>Returns the default name of a replica. Host names can repeat, for example when several replicas run on one machine.</summary>
    public static string GetDefaultName(NodeEnvironment machine)
    {
        var suffix = "-" + machine.NameSuffix.ToString("D6", CultureInfo.InvariantCulture);
        var host = string.Concat(machine.HostName.Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '.' ? letter : '-'));
        return host[..Math.Min(host.Length, MaxNameLength - suffix.Length)] + suffix;
    }

    /// <summary>Returns the default address of a replica. On some platforms, the host name does not resolve or is a loopback address.</summary>
    public static string GetDefaultHostname(NodeEnvironment machine)
    {
        IPAddress[] addresses = [.. machine.GetInterfaceAddresses().OrderByDescending(own => own.HasGateway).Select(own => own.Address)];
        return (Array.Find(addresses, IsRoutableIPv4) ?? FindIPv6Address(machine, addresses) ?? IPAddress.Loopback).ToString();
    }

    private static bool IsRoutableIPv4(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetwork
        && !IPAddress.IsLoopback(address)
        && address.GetAddressBytes() is not [169, 254, ..];

    /// <summary>Prefers the address of the machine's host name, because a machine often has temporary IPv6 addresses as well.</summary>
    private static IPAddress? FindIPv6Address(NodeEnvironment machine, IPAddress[] addresses)
    {
        // The copies have no zone, which means nothing to other machines.
        IPAddress[] routable = [.. addresses.Where(NodeEnvironment.IsRoutableIPv6).Select(own => new IPAddress(own.GetAddressBytes()))];
        var named = routable.Length > 1 ? machine.Resolve(machine.HostName) : [];
        return routable.Intersect(named).FirstOrDefault() ?? routable.FirstOrDefault();
    }
}
