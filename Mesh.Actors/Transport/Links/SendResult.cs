namespace Mesh.Transport;

/// <summary>The result of trying to send a request.</summary>
internal enum SendResult
{
    /// <summary>The connection has the request; the caller must not touch it any more.</summary>
    Sent,

    /// <summary>There is no connection; the request has not left this node.</summary>
    NotConnected,

    /// <summary>A connection is being established; the request has not left this node, and should wait for the result.</summary>
    Dialling,

    /// <summary>Too much waits for this connection already; the request has not left this node.</summary>
    Full,
}
