using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>Reads <c>mesh.node</c>.</summary>
internal static partial class NodeOptionsReader
{
    private const int MaxVoters = 7;

    internal static NodeOptions Read(SettingsReader settings, NodeEnvironment machine)
    {
        var isReplica = ClusterOptionsReader.IsReplica(settings);
        var hostname = Hostname(settings, machine, isReplica);
        var node = new NodeOptions(
            Name(settings, isReplica ? ClusterOptionsReader.GetDefaultName(machine) : machine.HostName),
            hostname,
            BindHostname(settings, machine, hostname),
            settings.Number("mesh.node.port", 1, 65_535),
            settings.Number("mesh.node.data-port", 0, 65_535),
            Seeds(settings),
            Roles(settings),
            settings.Number("mesh.node.weight", 1, 100))
        {
            MinThreads = settings.Number("mesh.node.min-threads", 1, 1_024),
            Zone = Zone(settings),
            IsReplica = isReplica,
            ClusterName = ClusterOptionsReader.ReadName(settings),
        };
        return node with { Hostname = AsInSeeds(new HostPort(node.Hostname, node.Port), node.Seeds) };
    }

    /// <summary>
    /// Returns where the node keeps what it alone must remember, such as <c>…/mesh/Shop/nodes/127.0.0.1-4053</c>. Null without a place that outlives it:
    /// the files of a container end with it, and tests begin with nothing.
    /// </summary>
    internal static string? Directory(SettingsReader settings, NodeOptions node, Func<string, string?> environment, NodeEnvironment machine) =>
        settings.Text("mesh.node.directory") is { Length: > 0 } given ? given
        : machine.Program.IsTest || machine.Program.IsBuildTool || NodeEnvironment.IsContainer(environment) ? null
        : DefaultDirectories.Find(
            Path.Combine(
                machine.Program.PlaceName(machine.Exists),
                "nodes",
                DefaultDirectories.GetName(HostName.Canonical(node.Hostname), node.Port, machine)),
            VoterFile.Name,
            environment,
            machine).FirstOrDefault();

    /// <summary>Whether a host name is <c>localhost</c>.</summary>
    internal static bool IsLocalhost(string hostname) => HostName.AreSame(hostname, "localhost");

    /// <summary>Whether only this machine reaches a host name.</summary>
    internal static bool IsLoopback(string hostname) =>
        IsLocalhost(hostname) || (IPAddress.TryParse(hostname, out var address) && IPAddress.IsLoopback(address));

    /// <summary>
    /// Reads an address to listen on; <c>localhost</c> means the loopback address. IPv6 addresses may be in brackets, as in URLs.
    /// </summary>
    internal static string ListenAddress(SettingsReader settings, string path)
    {
        const string Wanted = "an IP address of this machine, or localhost";
        var text = settings.Text(path, Wanted);
        if (IsLocalhost(text))
        {
            return IPAddress.Loopback.ToString();
        }

        var address = HostName.RemoveBrackets(text);
        if (address.Contains('[', StringComparison.Ordinal) || !IPAddress.TryParse(address, out _))
        {
            settings.Fault(path, Setting.Show(text), Wanted);
        }

        return address;
    }

    private static string Name(SettingsReader settings, string defaultName)
    {
        const string Path = "mesh.node.name";
        var given = settings.Text(Path);
        var name = given.Length == 0 ? defaultName : given;
        if (!NodeIdentity.IsName(name))
        {
            var origin = given.Length == 0 ? "empty, and the default (the host name of this machine) is " : string.Empty;
            settings.Fault(Path, origin + Setting.Show(name), "1 to 63 letters, digits, '-', '_' and '.'");
        }

        return name;
    }

    private static string Hostname(SettingsReader settings, NodeEnvironment machine, bool isReplica)
    {
        const string Path = "mesh.node.hostname";
        var given = settings.Text(Path);
        if (isReplica && (given.Length == 0 || !settings.IsGiven(Path)))
        {
            return ClusterOptionsReader.GetDefaultHostname(machine);
        }

        var hostname = given.Length == 0 ? machine.HostName : given;
        if (HostName.Parse(hostname) is not { } host)
        {
            settings.Fault(Path, Setting.Show(hostname), "a host name or an IP address");
            return hostname;
        }

        if (IPAddress.TryParse(host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)))
        {
            settings.Fault(
                Path, hostname, "an address that other nodes can reach. To listen on every interface, set mesh.node.bind-hostname");
        }

        return host;
    }

    private static string BindHostname(SettingsReader settings, NodeEnvironment machine, string hostname)
    {
        const string Path = "mesh.node.bind-hostname";
        if (settings.Text(Path).Length > 0)
        {
            return ListenAddress(settings, Path);
        }

        if (IsLocalhost(hostname))
        {
            return IPAddress.Loopback.ToString();
        }

        var isAddress = IPAddress.TryParse(hostname, out var address);
        if (isAddress && machine.IsLocal(address!))
        {
            return hostname;
        }

        var needsIPv6 = machine.HasOnlyIPv6
            || (isAddress ? address!.AddressFamily == AddressFamily.InterNetworkV6 : MayResolveToIPv6(hostname, machine));
        return (needsIPv6 ? IPAddress.IPv6Any : IPAddress.Any).ToString(); // "::" accepts IPv4 connections as well
    }

    /// <summary>Whether peers may connect over IPv6 when they look up the node's name.</summary>
    private static bool MayResolveToIPv6(string hostname, NodeEnvironment machine)
    {
        if (!machine.HasRoutableIPv6)
        {
            return false;
        }

        // A pod's name may not be in DNS yet, and many machines map their own name to a loopback address. Neither tells what peers get.
        var addresses = machine.Resolve(hostname).Where(address => !Loopback.Has(address)).ToArray();
        return addresses.Length == 0 || addresses.Any(NodeEnvironment.IsRoutableIPv6);
    }

    /// <summary>
    /// Returns the host as the seeds write it. Akka drops messages to an address that is written differently from the receiver's own,
    /// and the other nodes dial this one as the seeds have it.
    /// </summary>
    private static string AsInSeeds(HostPort self, ImmutableArray<HostPort> seeds) =>
        seeds.FirstOrDefault(seed => seed == self)?.Host ?? self.Host;

    private static string Zone(SettingsReader settings)
    {
        const string Path = "mesh.node.zone";
        var zone = settings.Text(Path);
        if (zone.Length > 0 && !NodeIdentity.IsName(zone))
        {
            settings.Fault(Path, Setting.Show(zone), "1 to 63 letters, digits, '-', '_' and '.', or empty");
        }

        return zone;
    }

    private static ImmutableArray<HostPort> Seeds(SettingsReader settings)
    {
        const string Path = "mesh.node.seeds";
        var entries = settings.List(Path);
        var seeds = entries.Select(HostPort.Parse).ToImmutableArray();
        for (var i = 0; i < entries.Length; i++)
        {
            if (seeds[i] is null)
            {
                settings.Fault(
                    $"{Path}[{i}]",
                    Setting.Show(entries[i]),
                    "host:port, with a host name, an IPv4 address or an IPv6 address in brackets, and a port from 1 to 65535");
            }
            else if (seeds.IndexOf(seeds[i]) is var first && first < i)
            {
                settings.Fault($"{Path}[{i}]", seeds[i], $"different from {Path}[{first}]");
            }
        }

        if (seeds.Length > MaxVoters)
        {
            settings.Fault(
                Path,
                $"a list of {seeds.Length} seeds",
                $"a list of at most {MaxVoters}, because the seeds are the voters and a majority of them must agree");
        }

        return [.. seeds.OfType<HostPort>()];
    }

    private static ImmutableArray<string> Roles(SettingsReader settings)
    {
        const string Path = "mesh.node.roles";
        var roles = settings.List(Path);
        for (var i = 0; i < roles.Length; i++)
        {
            var role = roles[i];
            if (NodeRoles.IsReserved(role))
            {
                settings.Fault(
                    $"{Path}[{i}]",
                    Setting.Show(role),
                    "a role that is not reserved. Mesh reserves \"voter\" and prefixes such as "
                    + "\"service:\", \"keyed:\", \"strict:\", \"weight:\" and \"data:\"");
            }
            else if (!NodeIdentity.IsName(role))
            {
                settings.Fault($"{Path}[{i}]", Setting.Show(role), "1 to 63 letters, digits, '-', '_' and '.'");
            }
            else if (roles.IndexOf(role) < i)
            {
                settings.Fault($"{Path}[{i}]", role, "listed only once");
            }
        }

        return roles;
    }
}
