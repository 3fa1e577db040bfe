namespace Mesh.Workflows;

/// <summary>An error in a workflow's code. It blocks the instance, and the workflow's method never sees it.</summary>
internal sealed class WorkflowFaultException(string code, string message, Exception? cause = null) : Exception(message, cause)
{
    public StoredError ToError() => StoredError.Create(code, Message, InnerException);
}
