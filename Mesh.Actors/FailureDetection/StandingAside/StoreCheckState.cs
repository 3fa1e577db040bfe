namespace Mesh.FailureDetection;

/// <summary>What the periodic check says about this node's connection to the database.</summary>
internal enum StoreCheckState
{
    Prompt,

    /// <summary>The last check has failed, or the running check is late.</summary>
    Late,

    /// <summary>The check is late, but a commit has just succeeded. Only the check's own connection may be broken.</summary>
    LateWhileCommitting,
}
