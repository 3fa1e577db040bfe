using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>An object of a workflow class. It is disposed of when its execution has ended and its last step has returned. Thread-safe.</summary>
internal sealed class WorkflowObject(ServiceInstance instance, Action<Exception> onDisposalFailed)
{
    private int _users = 1; // the execution, and each step that waits or runs

    public object Value => instance.Service;

    /// <summary>Keeps the object for a step. Returns false if it has already been disposed of.</summary>
    public bool TryAcquire()
    {
        for (var users = Volatile.Read(ref _users); users > 0; users = Volatile.Read(ref _users))
        {
            if (Interlocked.CompareExchange(ref _users, users + 1, users) == users)
            {
                return true;
            }
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            _ = DisposeAsync();
        }
    }

    private async Task DisposeAsync()
    {
        try
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception exception) // the application's code may throw anything
        {
            onDisposalFailed(exception);
        }
    }
}
