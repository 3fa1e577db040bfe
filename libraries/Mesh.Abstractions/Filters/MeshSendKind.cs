namespace Mesh;

/// <summary>The operations that an <see cref="IMeshSendFilter"/> checks.</summary>
public enum MeshSendKind
{
    /// <summary>Sending a message to a key.</summary>
    Message,

    /// <summary>Publishing an event to a topic key.</summary>
    Publish,

    /// <summary>Subscribing to a topic key.</summary>
    Subscribe,
}
