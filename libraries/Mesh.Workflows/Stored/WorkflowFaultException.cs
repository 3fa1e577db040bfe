using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>An error in a workflow's code. It blocks the instance, and the workflow's method never sees it.</summary>
internal sealed class WorkflowFaultException(string code, string message, Exception? cause = null)
    : Exception(LackOfMemory.Caused(cause) ? OutOfMemoryMessage : message, cause)
{
    private const string OutOfMemoryMessage = "The node ran out of memory. The stored instance is intact. Give the process more memory.";

    /// <summary>Whether the cause is a lack of memory, so that neither the code nor the history is to blame.</summary>
    private bool IsOutOfMemory => LackOfMemory.Caused(InnerException);

    /// <summary>Whether the same build must not try again, because another try could hide the fault or would cost another thread.</summary>
    public bool IsLasting { get; set; }

    public StoredError ToError() => StoredError.Create(IsOutOfMemory ? "out-of-memory" : code, Message, InnerException);
}
