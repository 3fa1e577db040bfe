namespace Mesh.Administration;

/// <summary>Wire format of <see cref="NodeQueryMessage"/>s; the body takes the rest of a message.</summary>
internal static class NodeQueryFormat
{
    /// <summary>The longest body: half of what Akka's frames can hold.</summary>
    public const int MaxBodyBytes = 64 * 1024;

    private const int MaxBytes = MaxBodyBytes + 1024;
    private const int MaxKindChars = 64;
    private const string QueryManifest = "inquiry-1";
    private const string AnswerManifest = "inquiry-answer-1";

    /// <summary>The manifest of a message.</summary>
    public static string ManifestOf(NodeQueryMessage message) => message is NodeQuery ? QueryManifest : AnswerManifest;

    public static void Write(BinaryWriter writer, NodeQueryMessage message)
    {
        switch (message)
        {
            case NodeQuery query:
                writer.Write(query.Kind);
                writer.Write(query.Timeout.Ticks);
                writer.Write(query.Body.Span);
                break;
            case NodeQueryAnswer answer:
                writer.Write((byte)answer.End);
                writer.Write(answer.Body.Span);
                break;
        }
    }

    /// <summary>Reads the message of a manifest; null when the manifest is neither of these.</summary>
    /// <exception cref="FormatException">The message is too long, or has an invalid value.</exception>
    public static NodeQueryMessage? Read(BinaryReader reader, string manifest)
    {
        if (manifest is not (QueryManifest or AnswerManifest))
        {
            return null;
        }

        var length = reader.BaseStream.Length;
        return length > MaxBytes
            ? throw new FormatException($"the message has {length} bytes, and the maximum is {MaxBytes}")
            : manifest == QueryManifest
                ? new NodeQuery(ReadKind(reader), new TimeSpan(reader.ReadInt64()), ReadBody(reader))
                : new NodeQueryAnswer(ReadEnd(reader), ReadBody(reader));
    }

    private static string ReadKind(BinaryReader reader) => reader.ReadString() is var kind && kind.Length <= MaxKindChars
        ? kind
        : throw new FormatException($"the query kind has more than {MaxKindChars} characters");

    private static NodeQueryStatus ReadEnd(BinaryReader reader) => (NodeQueryStatus)reader.ReadByte() is var end && Enum.IsDefined(end)
        ? end
        : throw new FormatException($"the answer has the unknown status {(byte)end}");

    private static byte[] ReadBody(BinaryReader reader) =>
        reader.ReadBytes((int)(reader.BaseStream.Length - reader.BaseStream.Position));
}
