using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The listener's answer to a hello: the protocol version to use, or why it is refused.</summary>
/// <param name="Version">The version to use; 0 if refused.</param>
/// <param name="Refusal">The reason for a refusal; null if accepted.</param>
/// <param name="IsRemoved">Whether the dialler can never come back: the cluster has removed its incarnation.</param>
internal readonly record struct HelloAnswer(ushort Version, string? Refusal, bool IsRemoved = false)
{
    /// <summary>Space for either answer.</summary>
    public const int MaxBytes = 1024;

    private const int MaxRefusalChars = 300;

    /// <summary>Decides whether two nodes can work together; a refusal lists all reasons at once.</summary>
    public static HelloAnswer To(Hello hello, Hello self)
    {
        var faults = new List<string>();
        var version = Math.Min(hello.MaxVersion, self.MaxVersion);
        if (version < Math.Max(hello.MinVersion, self.MinVersion))
        {
            faults.Add($"protocol versions {hello.MinVersion} to {hello.MaxVersion} were offered, but {self.MinVersion} to "
                + $"{self.MaxVersion} are supported");
        }

        if (hello.Cluster != self.Cluster)
        {
            faults.Add($"expected cluster '{hello.Cluster}', but reached '{self.Cluster}'");
        }

        if (hello.To != self.From)
        {
            faults.Add($"expected node {hello.To}, but reached {self.From}");
        }

        if (hello.SharedSettings != self.SharedSettings)
        {
            faults.Add($"shared settings differ: {hello.SharedSettings:x16} and {self.SharedSettings:x16} (mesh.ring and "
                + "mesh.links.full-mesh must be the same on all nodes)");
        }

        return faults.Count == 0
            ? new HelloAnswer(version, null)
            : new HelloAnswer(0, string.Join("; ", faults));
    }

    /// <summary>The answer to an incarnation that the cluster has removed.</summary>
    public static HelloAnswer Removed(NodeIdentity dialler, NodeIdentity self) =>
        new(0, $"{self.Name} reports that the cluster has removed {dialler}", IsRemoved: true);

    public static int Write(HelloAnswer answer, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)(answer.Refusal is null ? EntryKind.HelloAccepted : EntryKind.HelloRefused));
        if (answer.Refusal is null)
        {
            writer.WriteUInt16(answer.Version);
        }
        else
        {
            writer.WriteByte(answer.IsRemoved ? (byte)1 : (byte)0);
            writer.WriteText(answer.Refusal.AsSpan(0, Math.Min(answer.Refusal.Length, MaxRefusalChars)));
        }

        return writer.Written;
    }

    /// <exception cref="WireProtocolException">
    /// It isn't an answer, or accepts a version that this program doesn't support.
    /// </exception>
    public static HelloAnswer Read(EntryKind kind, ref EntryReader entry)
    {
        if (kind == EntryKind.HelloRefused)
        {
            var removed = entry.ReadByte();
            return removed <= 1
                ? new HelloAnswer(0, entry.ReadPlainText(MaxBytes), removed == 1)
                : throw new WireProtocolException($"the flag of a handshake refusal is {removed}; it must be 0 or 1");
        }

        var version = entry.ReadUInt16();
        return version is >= Wire.MinVersion and <= Wire.MaxVersion
            ? new HelloAnswer(version, null)
            : throw new WireProtocolException(
                $"the peer chose protocol version {version}, but versions {Wire.MinVersion} to {Wire.MaxVersion} were offered");
    }
}
