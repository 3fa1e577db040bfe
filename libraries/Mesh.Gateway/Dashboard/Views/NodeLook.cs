using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>How a node's condition is shown.</summary>
/// <param name="Tone">Its severity.</param>
/// <param name="Word">The condition in words.</param>
/// <param name="Sign">A symbol that differs for each condition.</param>
/// <param name="Pattern">The pattern of the node's part of the ring, by its name in the style sheet and the drawing.</param>
public sealed record NodeLook(Tone Tone, string Word, string Sign, string Pattern)
{
    internal static NodeLook Of(NodeCondition condition) => condition switch
    {
        NodeCondition.Healthy => new(Tone.Well, "healthy", "●", "plain"),
        NodeCondition.Joining => new(Tone.Passing, "joining", "◌", "dots"),
        NodeCondition.Draining => new(Tone.Passing, "draining", "◑", "dots"),
        NodeCondition.Starved => new(Tone.Doubtful, "starved", "◆", "waves"),
        NodeCondition.NoLease => new(Tone.Bad, "without a lease", "■", "grid"),
        NodeCondition.Suspect => new(Tone.Doubtful, "suspect", "▲", "stripes"),
        NodeCondition.Unreachable => new(Tone.Bad, "unreachable", "✖", "cross"),
        NodeCondition.Removed => new(Tone.Bad, "removed", "○", "cross"),
        _ => new(Tone.Bad, "unknown", "?", "cross"),
    };
}
