namespace Mesh.Workflows;

/// <summary>The kind of an open operation, or of an event in the history of a workflow instance.</summary>
public enum WorkflowOperationKind
{
    /// <summary>The start of the instance.</summary>
    Start,

    /// <summary>Application code that runs at least once.</summary>
    Step,

    /// <summary>A call to a service, which takes effect once.</summary>
    Call,

    /// <summary>Another workflow instance that this one has started and awaits.</summary>
    Child,

    /// <summary>A wait for a time. If it has a target, it is a wait for the end of that instance.</summary>
    Sleep,

    /// <summary>A wait for a signal.</summary>
    Receive,

    /// <summary>A one-way message.</summary>
    Send,

    /// <summary>A published event.</summary>
    Publish,

    /// <summary>A record that the instance has taken the new branch of a code change.</summary>
    Change,

    /// <summary>The state of a loop after its latest round.</summary>
    Loop,

    /// <summary>A request to cancel the instance.</summary>
    Cancel,
}
