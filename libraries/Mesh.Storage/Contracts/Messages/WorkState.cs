namespace Mesh.Storage;

/// <summary>The state of a row of <c>mesh_message</c>. The column <c>state</c> has the name in lower case.</summary>
internal enum WorkState
{
    /// <summary>The row waits for its key or for a worker. It has no due time, or one that has passed.</summary>
    Queued,

    /// <summary>The row can replace or cancel other rows of its key, and has not been admitted yet. Nobody takes it.</summary>
    New,

    /// <summary>The row waits for its due time, and has not failed.</summary>
    Scheduled,

    /// <summary>A worker or the row's key has taken the row, and has stored no outcome.</summary>
    Running,

    /// <summary>An attempt has failed or has asked for a later try, and the row waits for its due time.</summary>
    Retrying,

    /// <summary>The row is parked (a dead letter). It has no due time.</summary>
    Failed,
}
