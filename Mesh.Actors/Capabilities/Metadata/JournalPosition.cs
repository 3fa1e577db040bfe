namespace Mesh.Capabilities;

/// <summary>The sequence number of the last event that a key has appended to an Akka.NET journal.</summary>
internal sealed class JournalPosition(long sequenceNumber)
{
    public long SequenceNumber => sequenceNumber;

    /// <summary>Whether this node has found no later event in the journal since it loaded the key. This value is not stored.</summary>
    public bool IsConfirmed { get; set; }
}
