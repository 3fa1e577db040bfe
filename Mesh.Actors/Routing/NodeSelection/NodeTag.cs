using Mesh.Membership;

namespace Mesh.Routing;

/// <summary>A 32-bit hash of a node's name, short enough for the id of a stream. Pure.</summary>
internal static class NodeTag
{
    /// <summary>No node; never the hash of a name.</summary>
    public const uint None = 0;

    public static uint Of(string node) => Math.Max((uint)Ring.PositionOf(node), None + 1);
}
