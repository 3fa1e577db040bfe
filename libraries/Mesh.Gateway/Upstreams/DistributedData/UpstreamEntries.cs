using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>How requests to an upstream are forwarded.</summary>
/// <param name="Service">The upstream.</param>
/// <param name="Settings">The keys and values of its section, as configured.</param>
internal sealed record SettingsEntry(string Service, ImmutableSortedDictionary<string, string> Settings) : UpstreamEntry
{
    public bool Equals(SettingsEntry? other) =>
        other is not null && Service == other.Service && Settings.SequenceEqual(other.Settings);

    public override int GetHashCode() => HashCode.Combine(Service, Settings.Count);
}

/// <summary>A server of an upstream.</summary>
/// <param name="Instance">The server.</param>
/// <param name="Heartbeat">Differs with each heartbeat; has no other meaning.</param>
internal sealed record InstanceEntry(UpstreamInstance Instance, long Heartbeat) : UpstreamEntry;

/// <summary>The instances that a node's own probes find suspect.</summary>
/// <param name="Instances">Their <see cref="EntryKey"/>s, sorted.</param>
internal sealed record SuspectsEntry(ImmutableArray<string> Instances) : UpstreamEntry
{
    public bool Equals(SuspectsEntry? other) => other is not null && Instances.SequenceEqual(other.Instances);

    public override int GetHashCode() => Instances.Length;
}

/// <summary>The servers that a DNS name of an upstream resolves to. Kept while the name can't be resolved.</summary>
/// <param name="Service">The upstream.</param>
/// <param name="Name">The <see cref="DnsName"/>, as text.</param>
/// <param name="Node">The node that resolved it.</param>
/// <param name="Servers">The servers, sorted: those of the best priority first.</param>
internal sealed record ResolvedEntry(string Service, string Name, string Node, ImmutableArray<ResolvedServer> Servers) : UpstreamEntry
{
    public bool Equals(ResolvedEntry? other) => other is not null
        && Service == other.Service && Name == other.Name && Node == other.Node && Servers.SequenceEqual(other.Servers);

    public override int GetHashCode() => HashCode.Combine(Service, Name, Servers.Length);
}

/// <summary>
/// Why a DNS name of an upstream can't be resolved, or only in part. Separate from the resolved servers, so that a node that
/// finds none does not overwrite those that others found.
/// </summary>
/// <param name="Service">The upstream.</param>
/// <param name="Name">The <see cref="DnsName"/>, as text.</param>
/// <param name="Node">The node that tried.</param>
/// <param name="Fault">What went wrong, in words.</param>
internal sealed record UnresolvedEntry(string Service, string Name, string Node, string Fault) : UpstreamEntry;

/// <summary>An entry of a kind that only later versions know; kept and replicated unchanged.</summary>
/// <param name="Kind">The number of its kind.</param>
/// <param name="Bytes">Its serialized content.</param>
internal sealed record UnknownEntry(byte Kind, ImmutableArray<byte> Bytes) : UpstreamEntry
{
    public bool Equals(UnknownEntry? other) => other is not null && Kind == other.Kind && Bytes.SequenceEqual(other.Bytes);

    public override int GetHashCode() => HashCode.Combine(Kind, Bytes.Length);
}

/// <summary>
/// Where a node's gateway listens. An upstream at such an address would be a loop. Each node that keeps upstreams has one.
/// </summary>
/// <param name="Hosts">The names and addresses that it is reached by.</param>
/// <param name="Ports">Its ports.</param>
internal sealed record GatewayEntry(ImmutableArray<string> Hosts, ImmutableArray<int> Ports) : UpstreamEntry
{
    /// <summary>The entry of a program that maps the gateway into its own server, whose addresses are not known.</summary>
    public static GatewayEntry Unknown { get; } = new([], []);

    public bool Equals(GatewayEntry? other) =>
        other is not null && Ports.SequenceEqual(other.Ports) && Hosts.SequenceEqual(other.Hosts);

    public override int GetHashCode() => HashCode.Combine(Ports.Length, Hosts.Length);
}
