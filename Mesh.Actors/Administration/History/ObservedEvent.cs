namespace Mesh.Administration;

/// <summary>An event that this node has observed.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Subject">The node or service that it concerns.</param>
/// <param name="Text">Description, in sentences.</param>
/// <param name="Occurrence">Tells events of one kind and subject apart, and is the same on all nodes: for example, a member's incarnation.</param>
internal readonly record struct ObservedEvent(NodeEventKind Kind, string Subject, string Text, string Occurrence = "");
