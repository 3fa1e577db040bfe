using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary><c>pbm mesh replay --json</c>: routing decisions made again.</summary>
/// <param name="Node">The node that made them.</param>
/// <param name="Replayed">How many were made again.</param>
/// <param name="Differ">How many of these chose another node.</param>
/// <param name="LeftOut">How many could not be made again.</param>
/// <param name="Nodes">How often each node was chosen.</param>
/// <param name="Unused">The settings of <c>--with</c> that a replay does not read.</param>
internal sealed record ReplayDocument(
    string Node, int Replayed, int Differ, int LeftOut, ImmutableArray<ReplayedNodeDocument> Nodes, ImmutableArray<string> Unused);

/// <summary>How often a node was chosen.</summary>
/// <param name="Name">Its name; null for decisions that found no node.</param>
/// <param name="Before">By the recorded decisions.</param>
/// <param name="After">By those made again.</param>
internal sealed record ReplayedNodeDocument(string? Name, int Before, int After);
