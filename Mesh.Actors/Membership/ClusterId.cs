using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;

namespace Mesh.Membership;

/// <summary>Identifies a cluster. The ID is created when the cluster is formed, and does not change for the cluster's lifetime.</summary>
/// <param name="Value">A random number.</param>
public readonly record struct ClusterId(ulong Value)
{
    /// <summary>
    /// Creates an id that no other cluster has. Truly random: a seed that forms a cluster twice must not repeat the id.
    /// </summary>
    internal static ClusterId New() => new(BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(ulong))));

    /// <summary>Returns the ID as 16 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);
}
