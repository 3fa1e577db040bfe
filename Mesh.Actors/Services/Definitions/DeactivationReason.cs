namespace Mesh;

/// <summary>Why a key's actor is stopped.</summary>
public enum DeactivationReason
{
    /// <summary>
    /// The actor received no request for the duration of the service's <c>passivate-after</c> setting, or was stopped earlier to stay
    /// within <c>key-limit</c> or the node's memory.
    /// </summary>
    Idle,

    /// <summary>The key has moved to another node, which serves the key after this actor has stopped.</summary>
    Moved,

    /// <summary>The node is leaving the cluster.</summary>
    Draining,

    /// <summary>
    /// The node cannot reach a quorum (a majority of the voters), so another node may already own the key. Do not save state that could
    /// overwrite that node's changes, unless your store rejects writes with an older <see cref="Request.Term"/>.
    /// </summary>
    LeaseLost,
}
