namespace Mesh;

/// <summary>Specifies the state of a background job.</summary>
public enum MeshJobState
{
    /// <summary>The job is due later.</summary>
    Scheduled,

    /// <summary>The job waits for a worker, or for the end of a pause.</summary>
    Queued,

    /// <summary>A node has taken an attempt. After a crash of that node, the job keeps this state until another node has noticed the crash.</summary>
    Running,

    /// <summary>An attempt has failed or has asked for a later try, and the next attempt is due later.</summary>
    Retrying,

    /// <summary>The last attempt has failed. The job is parked until it is retried, canceled or deleted.</summary>
    Failed,

    /// <summary>The job's method has returned.</summary>
    Succeeded,

    /// <summary>The application or an operator has canceled the job.</summary>
    Canceled,

    /// <summary>A failure handler has removed the job, or an operator has deleted it.</summary>
    Discarded,

    /// <summary>A newer job with the same ID has taken the place of the job, after an attempt of the job had failed.</summary>
    Replaced,
}
