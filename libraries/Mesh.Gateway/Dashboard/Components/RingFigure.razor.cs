using Mesh.Gateway.Dashboard.Views;
using Microsoft.AspNetCore.Components;

namespace Mesh.Gateway.Dashboard.Components;

/// <summary>
/// A drawing of a ring. The outer band shows which node owns which positions. Inside is one arc per node, as long as its share
/// and as thick as its load.
/// </summary>
public sealed partial class RingFigure : ComponentBase
{
    private const int MaxTabStops = RingDrawings.Colours;

    private static readonly string Band = Figures.Place(RingGeometry.BandRadius);

    /// <summary>The drawing.</summary>
    [Parameter, EditorRequired]
    public required RingDrawing Drawing { get; set; }

    /// <summary>An id that is unique within the page.</summary>
    [Parameter]
    public string Id { get; set; } = "ring";

    /// <summary>Its title.</summary>
    [Parameter, EditorRequired]
    public required string Title { get; set; }

    /// <summary>The larger line in the middle.</summary>
    [Parameter, EditorRequired]
    public required string Middle { get; set; }

    /// <summary>The smaller line in the middle.</summary>
    [Parameter, EditorRequired]
    public required string Under { get; set; }

    /// <summary>The position of a key; null for none.</summary>
    [Parameter]
    public KeyMark? Mark { get; set; }

    /// <summary>The query of the page's address, with which arcs link to their nodes; null for arcs without links.</summary>
    [Parameter]
    public PageQuery? Query { get; set; }

    private static string ToneOf(RingArc arc) => $"tone-{arc.Look.Tone.ToString().ToLowerInvariant()}";

    private static string SignOf(RingArc arc) => arc.Look.Tone == Tone.Well ? "" : $"{arc.Look.Sign} ";

    private static string AnchorOf(RingLabel label) => label.Turn is null ? "middle" : label.Ends ? "end" : "start";

    private string PaintOf(RingArc arc) =>
        arc.Look.Tone != Tone.Well ? ToneOf(arc) : $"{(Drawing.IsCrowded ? "grey" : "colour")}-{arc.Colour}";

    /// <summary>Highlights the chosen node, if there is one, and dims the others.</summary>
    private string HighlightOf(string node) => Query?.Node is not { Length: > 0 } chosen ? "" : chosen == node ? "chosen" : "other";

    private string LinkTo(string node) => (Query! with { Node = Query.Node == node ? null : node }).Url;

    /// <summary>
    /// A large ring has tab stops only for unhealthy nodes, because hundreds would obstruct the keyboard; the table of members
    /// has the same links.
    /// </summary>
    private int TabOf(RingArc arc) => Drawing.Arcs.Length <= MaxTabStops || arc.Look.Tone != Tone.Well ? 0 : -1;
}
