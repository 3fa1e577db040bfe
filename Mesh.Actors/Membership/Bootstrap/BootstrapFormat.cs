using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>
/// The wire format of <see cref="BootstrapMessage"/>s. Readers ignore what a newer version appends: nodes of different versions
/// must still be able to refuse each other.
/// </summary>
internal static class BootstrapFormat
{
    private const int MaxBytes = 16 * 1024;
    private const int MaxEntries = 16;
    private const int MaxChars = 512;
    private const int GuidBytes = 16;

    /// <summary>Returns the manifest of a message.</summary>
    public static string ManifestOf(BootstrapMessage message) => message switch
    {
        ClusterQuery => "formation-question-1",
        InCluster => "formation-in-cluster-1",
        InNone => "formation-in-none-1",
        Refused => "formation-refused-1",
        Wait => "formation-wait-1",
        ClusterAnnouncement => "formation-call-1",
        _ => throw new ArgumentException($"{message.GetType()} has no manifest.", nameof(message)),
    };

    public static void Write(BinaryWriter writer, BootstrapMessage message)
    {
        switch (message)
        {
            case ClusterQuery query:
                Write(writer, query.Asker);
                writer.Write(query.Asker.List ?? -1);
                writer.Write((query.Asker.Database?.Id ?? default).ToByteArray());
                writer.Write(query.Asker.Database?.Name ?? "");
                writer.Write(query.Asker.ClusterName ?? "");
                writer.Write(query.Asker.ReadsCompactRoles);
                writer.Write(query.Asker.ReadsNameRoles);
                break;
            case InCluster answer:
                Write(writer, answer.Incarnation, answer.Status);
                Write(writer, answer.Voters);
                writer.Write(answer.Status.HasMemberWithoutNameRoles);
                break;
            case ClusterAnnouncement announcement:
                Write(writer, announcement.Incarnation, announcement.Status);
                Write(writer, announcement.Voters);
                writer.Write(announcement.Status.HasMemberWithoutNameRoles);
                break;
            case InNone answer:
                Write(writer, answer.Seeds);
                Write(writer, answer.Vote is { } vote ? [vote] : []);
                Write(writer, answer.Voters);
                break;
            case Refused answer:
                writer.Write(answer.ByMember);
                var reasons = answer.Reasons.Take(MaxEntries).ToArray();
                writer.Write((byte)reasons.Length);
                Array.ForEach(reasons, reason => writer.Write(reason.Length <= MaxChars ? reason : reason[..MaxChars]));
                break;
            case Wait answer:
                writer.Write(answer.Reason);
                break;
        }
    }

    /// <summary>Reads the message of a manifest; null for any other manifest.</summary>
    /// <exception cref="FormatException">The message is too long, or has an invalid value.</exception>
    public static BootstrapMessage? Read(BinaryReader reader, string manifest)
    {
        if (manifest.StartsWith("formation-", StringComparison.Ordinal) && reader.BaseStream.Length > MaxBytes)
        {
            throw new FormatException($"the message has {reader.BaseStream.Length} bytes; the maximum is {MaxBytes}");
        }

        return manifest switch
        {
            "formation-question-1" => new ClusterQuery(ReadNode(reader) with
            {
                List = ReadNumber(reader),
                Database = ReadDatabase(reader),
                ClusterName = ReadClusterName(reader),
                ReadsCompactRoles = reader.BaseStream.Position < reader.BaseStream.Length && reader.ReadBoolean(),
                ReadsNameRoles = reader.BaseStream.Position < reader.BaseStream.Length && reader.ReadBoolean(),
            }),
            "formation-in-cluster-1" => ReadInCluster(reader),
            "formation-call-1" => ToAnnouncement(ReadInCluster(reader)),
            "formation-in-none-1" => new InNone(ReadSeeds(reader), ReadSeeds(reader).FirstOrDefault()) { Voters = ReadVoters(reader) },
            "formation-refused-1" => new Refused(reader.ReadBoolean(), ReadReasons(reader)),
            "formation-wait-1" => new Wait(ReadText(reader)),
            _ => null,
        };
    }

    private static InCluster ReadInCluster(BinaryReader reader)
    {
        var (incarnation, status, voters) = (reader.ReadInt32(), ReadStatus(reader), ReadVoters(reader));
        var hasOlderMember = reader.BaseStream.Position == reader.BaseStream.Length || reader.ReadBoolean(); // older nodes send no flag
        return new(incarnation, status with { HasMemberWithoutNameRoles = hasOlderMember }) { Voters = voters };
    }

    private static ClusterAnnouncement ToAnnouncement(InCluster answer) => new(answer.Incarnation, answer.Status) { Voters = answer.Voters };

    private static void Write(BinaryWriter writer, VoterList? voters)
    {
        writer.Write(voters?.Number ?? -1);
        if (voters is not null)
        {
            Write(writer, voters.Addresses);
        }
    }

    /// <summary>Reads the voters at the end of a message; nodes before 0.8.0 send none.</summary>
    private static VoterList? ReadVoters(BinaryReader reader) =>
        ReadNumber(reader) is not { } number ? null
        : ReadSeeds(reader) is { Length: > 0 and <= VoterList.Most } voters ? new(number, voters)
        : throw new FormatException($"voter list {number} must have 1 to {VoterList.Most} voters");

    /// <summary>Reads the database at the end of a query; nodes of 0.9.0 and earlier send none.</summary>
    private static DatabaseId? ReadDatabase(BinaryReader reader) =>
        reader.BaseStream.Length - reader.BaseStream.Position > GuidBytes
        && new Guid(reader.ReadBytes(GuidBytes)) is var id && ReadText(reader) is var name && id != default
            ? new(id, name)
            : null;

    /// <summary>Reads the cluster's name at the end of a query; nodes before 1.4.0 send none.</summary>
    private static string? ReadClusterName(BinaryReader reader) =>
        reader.BaseStream.Position < reader.BaseStream.Length && ReadText(reader) is { Length: > 0 } name ? name : null;

    private static long? ReadNumber(BinaryReader reader) =>
        reader.BaseStream.Length - reader.BaseStream.Position >= sizeof(long) && reader.ReadInt64() is >= 0 and var number ? number : null;

    private static void Write(BinaryWriter writer, JoiningNode node)
    {
        writer.Write(node.MinVersion);
        writer.Write(node.MaxVersion);
        writer.Write(node.SharedSettings);
        Write(writer, node.Seeds);
        writer.Write(node.Name);
        Write(writer, node.Address);
        writer.Write(node.Incarnation);
    }

    private static JoiningNode ReadNode(BinaryReader reader) => new(
        reader.ReadUInt16(),
        reader.ReadUInt16(),
        ReadText(reader),
        ReadSeeds(reader),
        ReadText(reader),
        ReadAddress(reader),
        reader.ReadInt32());

    private static void Write(BinaryWriter writer, int incarnation, ClusterStatus status)
    {
        writer.Write(incarnation);
        writer.Write(status.Id.Value);
        writer.Write(status.HasQuorum);
        writer.Write((byte)status.ReachableVoters);
        writer.Write(status.IsForming);
    }

    private static ClusterStatus ReadStatus(BinaryReader reader) =>
        new(new ClusterId(reader.ReadUInt64()), reader.ReadBoolean(), reader.ReadByte(), reader.ReadBoolean());

    private static void Write(BinaryWriter writer, ImmutableArray<HostPort> seeds)
    {
        writer.Write((byte)seeds.Length);
        foreach (var seed in seeds)
        {
            Write(writer, seed);
        }
    }

    private static ImmutableArray<HostPort> ReadSeeds(BinaryReader reader) =>
        [.. Enumerable.Range(0, ReadCount(reader)).Select(_ => ReadAddress(reader))];

    private static ImmutableArray<string> ReadReasons(BinaryReader reader) =>
        [.. Enumerable.Range(0, ReadCount(reader)).Select(_ => ReadText(reader))];

    private static void Write(BinaryWriter writer, HostPort address)
    {
        writer.Write(address.Host);
        writer.Write((ushort)address.Port);
    }

    private static HostPort ReadAddress(BinaryReader reader) => new(ReadText(reader), reader.ReadUInt16());

    private static int ReadCount(BinaryReader reader)
    {
        var count = reader.ReadByte();
        return count <= MaxEntries
            ? count
            : throw new FormatException($"the list has {count} entries; the maximum is {MaxEntries}");
    }

    /// <summary>Rejects control characters: texts end up in logs, where those could move the cursor.</summary>
    private static string ReadText(BinaryReader reader) =>
        reader.ReadString() is var text && text.Length <= MaxChars && !text.Any(char.IsControl)
            ? text
            : throw new FormatException($"a string has control characters, or more than {MaxChars} characters");
}
