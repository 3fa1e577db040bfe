using System.Collections.Immutable;
using System.Net;

namespace Mesh.Upstreams;

/// <summary>
/// Serializes entries for the distributed data. Entries are validated when they are made, and again when they are read.
/// </summary>
internal static class UpstreamFormat
{
    private const int MaxItems = 100_000;

    /// <summary>The format, for the node's serializer.</summary>
    public static UpstreamEntry.Format Instance { get; } = new(Write, Read);

    public static void Write(BinaryWriter writer, UpstreamEntry entry)
    {
        switch (entry)
        {
            case SettingsEntry settings:
                writer.Write((byte)1);
                writer.Write(settings.Service);
                Write(writer, settings.Settings);
                break;
            case InstanceEntry instance:
                writer.Write((byte)2);
                Write(writer, instance.Instance);
                writer.Write(instance.Heartbeat);
                break;
            case SuspectsEntry doubts:
                writer.Write((byte)3);
                Write(writer, doubts.Instances);
                break;
            case GatewayEntry gateway:
                writer.Write((byte)4);
                Write(writer, gateway.Hosts);
                Write(writer, gateway.Ports);
                break;
            case ResolvedEntry resolved:
                writer.Write((byte)5);
                writer.Write(resolved.Service);
                writer.Write(resolved.Name);
                writer.Write(resolved.Node);
                WriteByPriority(writer, resolved.Servers);
                break;
            case UnresolvedEntry unresolved:
                writer.Write((byte)6);
                writer.Write(unresolved.Service);
                writer.Write(unresolved.Name);
                writer.Write(unresolved.Node);
                writer.Write(unresolved.Fault);
                break;
            case UnknownEntry unknown:
                writer.Write(unknown.Kind);
                writer.Write(unknown.Bytes.AsSpan());
                break;
            default:
                throw new ArgumentException($"{entry.GetType()} has no format.", nameof(entry));
        }
    }

    /// <summary>Reads what <see cref="Write(BinaryWriter, UpstreamEntry)"/> wrote.</summary>
    public static UpstreamEntry Read(BinaryReader reader) => reader.ReadByte() switch
    {
        1 => new SettingsEntry(reader.ReadString(), ReadPairs(reader)),
        2 => new InstanceEntry(ReadInstance(reader), reader.ReadInt64()),
        3 => new SuspectsEntry(ReadTexts(reader)),
        4 => new GatewayEntry(ReadTexts(reader), ReadPorts(reader)),
        5 => new ResolvedEntry(reader.ReadString(), reader.ReadString(), reader.ReadString(), ReadByPriority(reader)),
        6 => new UnresolvedEntry(reader.ReadString(), reader.ReadString(), reader.ReadString(), reader.ReadString()),
        0 => throw new FormatException(
            "the upstream definition that another node sent is damaged (its kind is 0). Check that the sender is a Mesh node"),
        var newer => new UnknownEntry(newer, [.. reader.ReadBytes((int)(reader.BaseStream.Length - reader.BaseStream.Position))]),
    };

    private static void Write(BinaryWriter writer, UpstreamInstance instance)
    {
        writer.Write(instance.Service);
        writer.Write(instance.Id);
        writer.Write(instance.Address.OriginalString);
        writer.Write(instance.Weight);
        writer.Write(instance.Zone);
        writer.Write(instance.TimeToLive?.Ticks ?? 0);
        Write(writer, instance.Metadata);
    }

    private static UpstreamInstance ReadInstance(BinaryReader reader)
    {
        var (service, id, address) = (reader.ReadString(), reader.ReadString(), reader.ReadString());
        var (weight, zone, timeToLive) = (reader.ReadInt32(), reader.ReadString(), reader.ReadInt64());
        if (!InstanceValidator.IsName(service) || !InstanceValidator.IsId(id) || weight is < 1 or > 100 || !InstanceValidator.IsZone(zone))
        {
            throw new FormatException($"instance '{id}' of '{service}' has an invalid name, weight ({weight}) or zone ('{zone}')");
        }

        return new(
            service,
            id,
            InstanceValidator.Address(address) ?? throw new FormatException($"the instance address '{address}' is invalid"),
            weight,
            zone)
        {
            TimeToLive = timeToLive > 0 ? TimeSpan.FromTicks(timeToLive) : null,
            Metadata = ReadPairs(reader),
        };
    }

    /// <summary>Writes the servers of each priority, the best first.</summary>
    private static void WriteByPriority(BinaryWriter writer, ImmutableArray<ResolvedServer> servers)
    {
        Write(writer, [.. servers.Where(server => server.Priority == 0)]);
        foreach (var backups in servers.Where(server => server.Priority > 0).GroupBy(server => server.Priority))
        {
            writer.Write((byte)backups.Key);
            Write(writer, [.. backups]);
        }
    }

    private static ImmutableArray<ResolvedServer> ReadByPriority(BinaryReader reader)
    {
        var servers = ReadServers(reader);
        for (var best = 0; reader.BaseStream.Position < reader.BaseStream.Length;)
        {
            var priority = reader.ReadByte();
            servers = priority > best
                ? servers.AddRange(ReadServers(reader).Select(server => server with { Priority = priority }))
                : throw new FormatException($"the servers are out of order: priority {priority} follows priority {best}");
            best = priority;
        }

        return servers;
    }

    private static void Write(BinaryWriter writer, ImmutableArray<ResolvedServer> servers)
    {
        writer.Write(servers.Length);
        foreach (var server in servers)
        {
            writer.Write(server.Address.ToString());
            writer.Write((ushort)server.Port);
            writer.Write((byte)server.Weight);
            writer.Write(server.Host);
        }
    }

    private static ImmutableArray<ResolvedServer> ReadServers(BinaryReader reader)
    {
        var servers = ImmutableArray.CreateBuilder<ResolvedServer>();
        for (var left = Count(reader); left > 0; left--)
        {
            var (address, port, weight, host) = (reader.ReadString(), reader.ReadUInt16(), reader.ReadByte(), reader.ReadString());
            servers.Add(IPAddress.TryParse(address, out var parsed) && port > 0 && weight is >= 1 and <= 100 && DnsName.IsHost(host)
                ? new(parsed, port, weight, host)
                : throw new FormatException(
                    $"a resolved server is invalid: address '{address}', port {port}, weight {weight}, host '{host}'"));
        }

        return servers.ToImmutable();
    }

    private static void Write(BinaryWriter writer, ImmutableSortedDictionary<string, string> pairs)
    {
        writer.Write(pairs.Count);
        foreach (var (name, value) in pairs)
        {
            writer.Write(name);
            writer.Write(value);
        }
    }

    private static ImmutableSortedDictionary<string, string> ReadPairs(BinaryReader reader)
    {
        var pairs = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        for (var left = Count(reader); left > 0; left--)
        {
            pairs[reader.ReadString()] = reader.ReadString();
        }

        return pairs.ToImmutable();
    }

    private static void Write(BinaryWriter writer, ImmutableArray<string> texts)
    {
        writer.Write(texts.Length);
        foreach (var text in texts)
        {
            writer.Write(text);
        }
    }

    private static void Write(BinaryWriter writer, ImmutableArray<int> ports)
    {
        writer.Write(ports.Length);
        foreach (var port in ports)
        {
            writer.Write(port);
        }
    }

    private static ImmutableArray<int> ReadPorts(BinaryReader reader)
    {
        var ports = ImmutableArray.CreateBuilder<int>();
        for (var left = Count(reader); left > 0; left--)
        {
            ports.Add(reader.ReadInt32());
        }

        return ports.ToImmutable();
    }

    private static ImmutableArray<string> ReadTexts(BinaryReader reader)
    {
        var texts = ImmutableArray.CreateBuilder<string>();
        for (var left = Count(reader); left > 0; left--)
        {
            texts.Add(reader.ReadString());
        }

        return texts.ToImmutable();
    }

    private static int Count(BinaryReader reader) => reader.ReadInt32() is >= 0 and <= MaxItems and var count
        ? count
        : throw new FormatException($"an item count is out of range; it must be 0 to {MaxItems}");
}
