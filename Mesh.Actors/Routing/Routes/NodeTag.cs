using Mesh.Membership;

namespace Mesh.Routing;

/// <summary>A number that stands for a node's name where the name has no room, as in the id of a stream. Pure.</summary>
internal static class NodeTag
{
    /// <summary>Stands for no node.</summary>
    public const uint None = 0;

    public static uint Of(string node) => Math.Max((uint)Ring.PositionOf(node), None + 1);
}
