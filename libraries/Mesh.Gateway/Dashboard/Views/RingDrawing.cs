using System.Collections.Immutable;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>The drawing of a service's ring, around the point 0, 0.</summary>
/// <param name="Service">The service.</param>
/// <param name="Digest">Identifies the ring; 16 hex digits.</param>
/// <param name="Version">The number of the ring, counted by the node that serves the page.</param>
/// <param name="Summary">A description in words, for people who don't see the drawing.</param>
/// <param name="Arcs">One for each node, in the order of their names, clockwise from the top.</param>
/// <param name="Moved">The cells that got another owner with the last change, as dashes; empty for none.</param>
/// <param name="IsCrowded">Whether there are too many nodes to give each its own colour.</param>
public sealed record RingDrawing(
    string Service,
    string Digest,
    long Version,
    string Summary,
    ImmutableArray<RingArc> Arcs,
    string Moved,
    bool IsCrowded);

/// <summary>One node's part of a ring.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Colour">The number of its colour, from 0.</param>
/// <param name="Look">How the node's condition is shown.</param>
/// <param name="Dashes">The node's cells in the band, as the lengths of dashes and gaps.</param>
/// <param name="Path">The outline of its arc, which is as long as its share and as thick as its load.</param>
/// <param name="Title">A description in words.</param>
/// <param name="Label">Its label; null if there is no room for one.</param>
public sealed record RingArc(
    string Node, int Colour, NodeLook Look, string Dashes, string Path, string Title, RingLabel? Label);

/// <summary>A label in the drawing.</summary>
/// <param name="Text">The text.</param>
/// <param name="Share">A second line; null for none.</param>
/// <param name="X">Its horizontal coordinate.</param>
/// <param name="Y">Its vertical coordinate.</param>
/// <param name="Turn">Its rotation around that point in degrees; null for a horizontal text, which is centred there.</param>
/// <param name="Ends">Whether a rotated text ends at that point; otherwise it begins there.</param>
public sealed record RingLabel(string Text, string? Share, string X, string Y, string? Turn, bool Ends);

/// <summary>The mark of a key's position on the ring.</summary>
/// <param name="X">The horizontal coordinate of its tip.</param>
/// <param name="Y">The vertical coordinate of its tip.</param>
/// <param name="Turn">Its rotation in degrees.</param>
/// <param name="Owner">The node that owns the key.</param>
public sealed record KeyMark(string X, string Y, string Turn, string Owner);
