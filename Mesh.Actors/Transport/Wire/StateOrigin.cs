using System.Text;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The node that a relayed state comes from, on the wire; and the numbers of states.</summary>
internal static class StateOrigin
{
    /// <summary>Space for any node.</summary>
    public const int MaxBytes = sizeof(ushort) + NodeIdentity.MaxNameBytes + sizeof(int);

    /// <summary>The space that a node takes.</summary>
    public static int SizeOf(NodeIdentity origin) =>
        sizeof(ushort) + Encoding.UTF8.GetByteCount(origin.Name) + sizeof(int);

    public static void Write(ref EntryWriter writer, NodeIdentity origin)
    {
        writer.WriteText(origin.Name);
        writer.WriteInt32(origin.Incarnation);
    }

    /// <exception cref="WireProtocolException">It isn't a valid node.</exception>
    public static NodeIdentity Read(ref EntryReader entry) => new(entry.ReadPlainText(NodeIdentity.MaxNameBytes), entry.ReadInt32());

    /// <exception cref="WireProtocolException">The number is zero, or higher than a node can count.</exception>
    public static ulong ReadNumber(ref EntryReader entry)
    {
        var number = entry.ReadUInt64();
        return number is > 0 and <= long.MaxValue
            ? number
            : throw new WireProtocolException($"the state version is {number}; it must be 1 to {long.MaxValue}");
    }
}
