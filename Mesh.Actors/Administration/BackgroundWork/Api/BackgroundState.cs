namespace Mesh;

/// <summary>Specifies the state of a job, a message, a reminder or a workflow instance.</summary>
public enum BackgroundState
{
    /// <summary>The work is due at a later time.</summary>
    Scheduled,

    /// <summary>The work could run, and waits for a worker, a limit, its key or the end of a pause.</summary>
    Queued,

    /// <summary>A method or a step is executing.</summary>
    Running,

    /// <summary>An instance waits for a signal, a call or a child.</summary>
    Waiting,

    /// <summary>The work has failed, and will run again.</summary>
    Retrying,

    /// <summary>A job or a message is parked, or an instance has failed, has timed out or is blocked.</summary>
    Failed,
}
