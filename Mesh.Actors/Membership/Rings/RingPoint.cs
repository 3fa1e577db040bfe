using System.Runtime.InteropServices;

namespace Mesh.Membership;

/// <summary>
/// A point (virtual node) on a hash ring. A point owns the positions after the previous point, up to and including its own position.
/// </summary>
/// <param name="Position">The point's position. Positions wrap around after 2⁶⁴ − 1.</param>
/// <param name="Member">The node that the point belongs to, as an index into <see cref="Ring.Members"/>.</param>
[StructLayout(LayoutKind.Sequential, Pack = 4)] // 12 bytes, since a ring has very many
public readonly record struct RingPoint(ulong Position, int Member);
