using Mesh.Keys;
using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>
/// An object of a workflow class. It is disposed of when its execution has ended and its last step has returned. Thread-safe.
/// </summary>
/// <param name="activator">Has created the object.</param>
/// <param name="instance">The object and its scope.</param>
/// <param name="dependencies">What the container has passed to the constructor.</param>
internal sealed class WorkflowObject(WorkflowActivator activator, ServiceInstance instance, object?[] dependencies)
{
    private int _users = 1; // the execution, and each step that waits or runs

    public WorkflowActivator Activator => activator;

    public object Value => instance.Service;

    public IReadOnlyList<object?> Dependencies => dependencies;

    /// <summary>The scope from which the dependencies have come.</summary>
    public IServiceProvider Services => instance.Scope?.ServiceProvider ?? activator.RootServices;

    public IReadOnlyList<ConstructedField> ConstructedFields { get; } =
        dependencies.Length == 0 ? [] : ConstructedField.Read(instance.Service, dependencies);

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
        if (Interlocked.Decrement(ref _users) != 0 || instance is { IsDisposable: false, Scope: null })
        {
            return;
        }

        if (WorkPool.IsSimulated)
        {
            StartDisposal();
        }
        else
        {
            // On another thread, because a Dispose method that hangs must not hold the key, for example during a termination.
            WorkPool.Queue(static workflow => workflow.StartDisposal(), this, preferLocal: false);
        }
    }

    private void StartDisposal() => _ = activator.DisposeAsync(instance);
}
