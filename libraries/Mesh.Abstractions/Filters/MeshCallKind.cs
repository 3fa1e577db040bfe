namespace Mesh;

/// <summary>What has caused a call.</summary>
public enum MeshCallKind
{
    /// <summary>A caller that waits for the result.</summary>
    Request,

    /// <summary>A caller that opens a stream. Incoming filters run again if the stream throws.</summary>
    Stream,

    /// <summary>A message from another key.</summary>
    Message,

    /// <summary>A reminder of the key.</summary>
    Reminder,

    /// <summary>An event that the key subscribes to.</summary>
    Event,

    /// <summary>A timer of the key.</summary>
    Timer,

    /// <summary>An HTTP caller that starts listening to a topic key. No method runs.</summary>
    Listen,

    /// <summary>
    /// A query across keys. No method runs. <see cref="MeshCall.Key"/> is the key prefix, so the caller can read every key that starts
    /// with it. Filters run once for each page.
    /// </summary>
    Query,

    /// <summary>
    /// An activation or deactivation hook of the key. Only <c>IMeshOperation</c> has this kind, because hooks pass no filters.
    /// </summary>
    Hook,
}
