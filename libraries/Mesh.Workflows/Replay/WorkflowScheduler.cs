namespace Mesh.Workflows;

/// <summary>Runs the continuations of a workflow's method on the thread of the current turn, in a repeatable order.</summary>
/// <param name="checksThread">See <see cref="Safeguard.OneThread"/>.</param>
/// <param name="onOtherThread">
/// Receives a fault that another thread has caused, because no turn may be running that would notice it.
/// </param>
internal sealed class WorkflowScheduler(bool checksThread, Action<WorkflowFaultException> onOtherThread) : SynchronizationContext
{
    private readonly Queue<(SendOrPostCallback Callback, object? State)> _work = new();
    private readonly Queue<TaskCompletionSource> _idleWaiters = new();
    private volatile int _thread;
    private WorkflowFaultException? _fault;

    public bool IsOnTurnThread => _thread == Environment.CurrentManagedThreadId;

    public bool HasFault => Volatile.Read(ref _fault) is not null || TurnProgress.IsCurrentAbandoned;

    /// <summary>The exceptions that the workflow's code has thrown on the turn's thread.</summary>
    public ThrownExceptions Thrown { get; } = new();

    public static WorkflowFaultException CreateForeignAwaitFault() => new(
        "not-deterministic",
        "The workflow awaits something that is not an operation of its IWorkflowContext, such as Task.Delay, an HTTP request, or a task "
        + "that continues on the thread pool. Move that into a step, or use SleepAsync.");

    /// <summary>Records the first fault. It ends the turn, and no catch block of the method sees it. Thread-safe.</summary>
    public void Fail(WorkflowFaultException fault)
    {
        // Whether a replay notices another thread depends on timing, so trying again could silently take the wrong path.
        var isOtherThread = !IsOnTurnThread;
        fault.IsLasting |= isOtherThread;
        if (Interlocked.CompareExchange(ref _fault, fault, null) is null && isOtherThread)
        {
            onOtherThread(fault);
        }
    }

    /// <param name="what">The start of a sentence, such as "'ship' was begun".</param>
    /// <exception cref="WorkflowFaultException">
    /// The caller is not the workflow's method, and therefore cannot be stopped by a task.
    /// </exception>
    public void ThrowIfNotOnTurnThread(string what)
    {
        if (IsOnTurnThread)
        {
            return;
        }

        var fault = new WorkflowFaultException(
            "not-deterministic",
            $"{what} inside a step or on another thread. Use IWorkflowContext only in the workflow's own code, and without "
            + "ConfigureAwait(false) or Task.Run.");
        if (StepFlow.Current is null)
        {
            Fail(fault);
        }

        throw fault;
    }

    /// <summary>Runs an action, and then the method until it waits again.</summary>
    /// <exception cref="WorkflowFaultException">The method has broken a rule.</exception>
    public void Run(Action action)
    {
        TurnProgress.Report();
        var outer = Current;
        SetSynchronizationContext(this);
        _thread = Environment.CurrentManagedThreadId;
        try
        {
            action();
            while (!HasFault && TryRunNext())
            {
                // Each continuation can add further ones.
            }
        }
        catch (Exception exception) // from an async void method, or from a callback of a token
        {
            Fail(
                exception as WorkflowFaultException ?? new("workflow-threw", $"The workflow threw {exception.GetType().Name}.", exception));
        }
        finally
        {
            _thread = 0;
            SetSynchronizationContext(outer);
        }

        if (HasFault)
        {
            throw Volatile.Read(ref _fault) ?? new("workflow-hangs", "The turn was abandoned.");
        }
    }

    /// <summary>Returns a task that completes in the current run, when no other continuation is left.</summary>
    public Task WhenIdle()
    {
        var waiter = new TaskCompletionSource();
        _idleWaiters.Enqueue(waiter);
        return waiter.Task;
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (IsOnTurnThread)
        {
            _work.Enqueue((d, state));
        }
        else if (checksThread)
        {
            Fail(CreateForeignAwaitFault());
        }
    }

    public override SynchronizationContext CreateCopy() => this;

    private bool TryRunNext()
    {
        if (_work.TryDequeue(out var item))
        {
            item.Callback(item.State);
            return true;
        }

        return _idleWaiters.TryDequeue(out var waiter) && waiter.TrySetResult();
    }
}
