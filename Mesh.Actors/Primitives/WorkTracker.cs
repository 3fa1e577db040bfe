namespace Mesh.Primitives;

/// <summary>Tells a test cluster what its nodes are doing, so that a test can wait for the end of their work. Thread-safe.</summary>
/// <remarks>
/// The tracker flows with the execution context, also through <see cref="WorkPool"/>. Code that a test can call directly, and that leaves
/// work behind, must call <see cref="Enter"/>. A process without a test cluster only reads one static field.
/// </remarks>
internal abstract class WorkTracker
{
    private static AsyncLocal<WorkTracker?>? _flow;

    protected WorkTracker() => Interlocked.CompareExchange(ref _flow, new(static change => change.CurrentValue?.OnThreadEntered()), null);

    /// <summary>The tracker of the cluster whose code is running; null outside a test cluster.</summary>
    public static WorkTracker? Current => _flow?.Value;

    /// <summary>An execution context whose only value is this tracker.</summary>
    public ExecutionContext EmptyContext => field ??= WorkPool.CaptureEmptyContext(this);

    /// <summary>Set when a notification has not started a mailbox turn, so that only the sweep may find its message.</summary>
    public bool HasStrandedMail { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Makes this tracker the current tracker, until the result is disposed of.</summary>
    public Scope Enter()
    {
        var scope = new Scope(Current);
        _flow!.Value = this;
        return scope;
    }

    /// <summary>Runs an item on the thread pool, with this tracker.</summary>
    public abstract void Queue(IThreadPoolWorkItem item);

    /// <summary>Counts work that runs outside the thread pool, until the result is disposed of.</summary>
    public abstract IDisposable BeginWork();

    /// <summary>Marks the rest of the calling async method as a method or step of the application, until the result is disposed of.</summary>
    public abstract IDisposable BeginMethod(string description, bool isBackground = false);

    /// <summary>Notes that the current method waits for Mesh, until the result is disposed of. Returns null outside a method.</summary>
    public abstract IDisposable? BeginRequest();

    /// <summary>Called when a thread begins or resumes code that has this tracker. Must not throw.</summary>
    protected abstract void OnThreadEntered();

    public readonly struct Scope(WorkTracker? previous) : IDisposable
    {
        public void Dispose() => _flow!.Value = previous;
    }
}
