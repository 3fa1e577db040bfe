namespace Mesh.Administration;

/// <summary>An event as one node reports it to others.</summary>
/// <param name="Number">Sequence number within this incarnation of the node, from 1.</param>
/// <param name="At">When it occurred, in seconds on the node's own monotonic clock.</param>
/// <param name="Kind">Name of its <see cref="NodeEventKind"/>; newer versions may send names unknown here.</param>
/// <param name="Subject">The node or service that it concerns.</param>
/// <param name="Text">Description, in sentences.</param>
/// <param name="Occurrence">See <see cref="ObservedEvent.Occurrence"/>.</param>
internal sealed record ReportedEvent(long Number, double At, string Kind, string Subject, string Text, string Occurrence = "")
{
    /// <summary>Upper bound of its size as JSON.</summary>
    internal int Bytes => 140 + (6 * (Subject.Length + Text.Length + Occurrence.Length));
}
