using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>
/// Makes a signal or a request start its instance if that does not exist, in the same commit. The method takes the workflow's input, and
/// then its own value. A running instance ignores the input. If that run ends without receiving the value,
/// <see cref="IfUnreceived"/> decides whether the value starts the next run.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class StartsInstanceAttribute : Attribute, IInternalUnless
{
    /// <summary>Whether an instance that has ended is replaced by a new run. The default is <see cref="WorkflowRestart.Never"/>.</summary>
    /// <remarks>With any other value, HTTP callers can use the method only with <see cref="AllowHttpControlAttribute"/>.</remarks>
    public WorkflowRestart Restart { get; set; }

    /// <summary>What happens to a value that has arrived during a run, and that the run has not received when it ends.</summary>
    /// <remarks>With <see cref="Restart"/>, this property is required. Without <see cref="Restart"/>, no value starts a run.</remarks>
    public UnreceivedSignalAction IfUnreceived { get; set; }

    Type? IInternalUnless.Permission => Restart == WorkflowRestart.Never ? null : typeof(AllowHttpControlAttribute);
}

/// <summary>Says what happens to a signal or a request that can restart its instance, if a run ends without receiving it.</summary>
public enum UnreceivedSignalAction
{
    /// <summary>No choice. A node fails at startup if the method also has <see cref="StartsInstanceAttribute.Restart"/>.</summary>
    Unspecified,

    /// <summary>
    /// The value starts the next run, if <see cref="StartsInstanceAttribute.Restart"/> allows it. Use this if each value is work of its
    /// own, such as a change to apply.
    /// </summary>
    StartNextRun,

    /// <summary>
    /// The value starts no run. The node logs a signal as unreceived, and refuses a request with <c>already-ended</c>. Use this if a value
    /// only repeats the request for the run that is in progress, such as a second click.
    /// </summary>
    Drop,
}
