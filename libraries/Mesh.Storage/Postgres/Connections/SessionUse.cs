namespace Mesh.Storage.Postgres;

/// <summary>How a session counts against the node's share of connections.</summary>
internal enum SessionUse
{
    /// <summary>A statement that waits for its turn within the share.</summary>
    Statement,

    /// <summary>An operation that raises the share by one while it runs, because its caller may need a second session.</summary>
    LongOperation,

    /// <summary>A statement that goes to the front of the queue.</summary>
    Urgent,

    /// <summary>An urgent statement that has waited too long, and runs outside of the share.</summary>
    Extra,
}
