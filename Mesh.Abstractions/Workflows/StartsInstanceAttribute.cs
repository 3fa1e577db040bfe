using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>
/// Makes a signal or a request start its instance if that does not exist, in the same commit. The method takes the workflow's input, and
/// then its own value. A running instance ignores the input. If that run ends without receiving the value, <see cref="Restart"/> decides
/// whether the value starts the next run.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class StartsInstanceAttribute : Attribute, IInternalUnless
{
    /// <summary>Whether an instance that has ended is replaced by a new run. The default is <see cref="WorkflowRestart.Never"/>.</summary>
    /// <remarks>With any other value, HTTP callers can use the method only with <see cref="AllowHttpControlAttribute"/>.</remarks>
    public WorkflowRestart Restart { get; set; }

    Type? IInternalUnless.Permission => Restart == WorkflowRestart.Never ? null : typeof(AllowHttpControlAttribute);
}
