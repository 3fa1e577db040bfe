using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>Awaits the end of a task. Unlike <c>SuppressThrowing</c>, it leaves the task's exception unobserved.</summary>
internal readonly struct TaskEnd(Task task) : INotifyCompletion
{
    public bool IsCompleted => task.IsCompleted;

    public TaskEnd GetAwaiter() => this;

    public TaskStatus GetResult() => task.Status;

    public void OnCompleted(Action continuation) => task.GetAwaiter().OnCompleted(continuation);
}
