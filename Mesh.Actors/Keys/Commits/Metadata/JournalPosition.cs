using System.Text.Json.Serialization;

namespace Mesh.Keys;

/// <summary>The place in an Akka.NET journal up to which a key's state is current. A stored format, and a part of <see cref="KeyMetadata"/>.</summary>
internal sealed class JournalPosition(string persistenceId, long sequenceNumber, bool isOwnEvent)
{
    public string PersistenceId => persistenceId;

    public long SequenceNumber => sequenceNumber;

    /// <summary>Whether the key has appended the event with that number. Otherwise, the key has recovered or cleared an actor's state.</summary>
    public bool IsOwnEvent => isOwnEvent;

    /// <summary>Whether this node has found no later event in the journal since it loaded the key.</summary>
    [JsonIgnore]
    public bool IsConfirmed { get; set; }
}
