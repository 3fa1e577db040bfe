namespace Mesh.Contracts;

/// <summary>Receives the reply to an incoming request: a connection, or a caller on this node. Thread-safe.</summary>
internal interface IReplySink
{
    /// <summary>When the last caller stops waiting; null for the request's own deadline.</summary>
    TimeSpan? WaitsUntil => null;

    /// <summary>Replies to the request. May be called once for each.</summary>
    void Reply(ulong id, in AttemptReply answer);

    /// <summary>Replies from a thread that has no further work: a caller on this node may resume on it, and block it.</summary>
    void ReplyAtEnd(ulong id, in AttemptReply answer) => Reply(id, answer);
}
