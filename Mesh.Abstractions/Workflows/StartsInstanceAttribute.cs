namespace Mesh.Workflows;

/// <summary>
/// Makes a signal or a request start its instance if that does not exist, in the same commit. The method takes the workflow's input, and
/// then its own value. The input is ignored if the instance is running.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class StartsInstanceAttribute : Attribute
{
    /// <summary>Whether an instance that has ended is replaced by a new run. The default is <see cref="WorkflowRestart.Never"/>.</summary>
    public WorkflowRestart Restart { get; set; }
}
