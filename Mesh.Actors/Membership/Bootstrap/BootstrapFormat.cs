using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>
/// The wire format of <see cref="BootstrapMessage"/>s. Readers ignore what a newer version appends: nodes of different versions
/// must still be able to refuse each other.
/// </summary>
/// <remarks>
/// Mesh 1.x and Mesh 2 read each other's queries, and refuse them for their protocol versions. A node also joins a cluster that is only
/// announced to it, so each has its own manifest for announcements. The refusals and announcements of Mesh 1.x make this node wait.
/// </remarks>
internal static class BootstrapFormat
{
    private const int MaxBytes = 16 * 1024;
    private const int MaxEntries = 16;
    private const int MaxChars = 512;
    private const int GuidBytes = 16;

    /// <summary>Follows the reasons of a refusal. Mesh 1.x does not write it.</summary>
    private const byte MajorVersion = 2;

    private static readonly Wait WaitForMesh1 = new(
        "a node of Mesh 1.x is running, and Mesh 2 forms no cluster with Mesh 1.x. Stop all nodes of Mesh 1.x, and this node continues by "
        + "itself. See docs/releases/2.0.0.md");

    /// <summary>Returns the manifest of a message.</summary>
    public static string ManifestOf(BootstrapMessage message) => message switch
    {
        ClusterQuery => "formation-question-1",
        InCluster => "formation-in-cluster-1",
        InNone => "formation-in-none-1",
        Refused => "formation-refused-1",
        Wait => "formation-wait-1",
        ClusterAnnouncement => "formation-call-2",
        _ => throw new ArgumentException($"{message.GetType()} has no manifest.", nameof(message)),
    };

    public static void Write(BinaryWriter writer, BootstrapMessage message)
    {
        switch (message)
        {
            case ClusterQuery query:
                Write(writer, query.Asker);
                writer.Write(query.Asker.List);
                writer.Write((query.Asker.Database?.Id ?? default).ToByteArray());
                writer.Write(query.Asker.Database?.Name ?? "");
                writer.Write(query.Asker.ClusterName ?? "");
                writer.Write(query.Asker.Application ?? "");
                break;
            case InCluster answer:
                Write(writer, answer.Incarnation, answer.Status);
                Write(writer, answer.Voters);
                break;
            case ClusterAnnouncement announcement:
                Write(writer, announcement.Incarnation, announcement.Status);
                Write(writer, announcement.Voters);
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
                writer.Write(MajorVersion);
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
                List = ReadNumber(reader) ?? 0,
                Database = ReadDatabase(reader),
                ClusterName = ReadText(reader) is { Length: > 0 } name ? name : null,
                Application = ReadApplication(reader),
            }),
            "formation-in-cluster-1" => ReadInCluster(reader),
            "formation-call-1" => WaitForMesh1,
            "formation-call-2" => ToAnnouncement(ReadInCluster(reader)),
            "formation-in-none-1" => new InNone(ReadSeeds(reader), ReadSeeds(reader).FirstOrDefault()) { Voters = ReadVoters(reader) },
            "formation-refused-1" => ReadRefusal(reader),
            "formation-wait-1" => new Wait(ReadText(reader)),
            _ => null,
        };
    }

    /// <summary>The query of Mesh 1.x ends before this text, and must be read in order to be refused.</summary>
    private static string? ReadApplication(BinaryReader reader) =>
        reader.BaseStream.Position < reader.BaseStream.Length && ReadText(reader, MaxBytes) is { Length: > 0 } text ? text : null;

    private static InCluster ReadInCluster(BinaryReader reader) => new(reader.ReadInt32(), ReadStatus(reader)) { Voters = ReadVoters(reader) };

    private static BootstrapMessage ReadRefusal(BinaryReader reader)
    {
        var refusal = new Refused(reader.ReadBoolean(), ReadReasons(reader));
        return reader.BaseStream.ReadByte() < MajorVersion ? WaitForMesh1 : refusal;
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

    private static VoterList? ReadVoters(BinaryReader reader) =>
        ReadNumber(reader) is not { } number ? null
        : ReadSeeds(reader) is { Length: > 0 and <= VoterList.Most } voters ? new(number, voters)
        : throw new FormatException($"voter list {number} must have 1 to {VoterList.Most} voters");

    private static DatabaseId? ReadDatabase(BinaryReader reader)
    {
        var database = new DatabaseId(new Guid(reader.ReadBytes(GuidBytes)), ReadText(reader));
        return database.Id == default ? null : database;
    }

    private static long? ReadNumber(BinaryReader reader) => reader.ReadInt64() is >= 0 and var number ? number : null;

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
    private static string ReadText(BinaryReader reader, int maxChars = MaxChars) =>
        reader.ReadString() is var text && text.Length <= maxChars && !text.Any(char.IsControl)
            ? text
            : throw new FormatException($"a string has control characters, or more than {maxChars} characters");
}
