namespace Mesh.TestKit.Time;

/// <summary>A work item that a thread of the pool is running. Thread-safe.</summary>
/// <remarks>
/// .NET reports no end of an item, but it resets the thread's name after each item. This class therefore names the thread, and the item
/// has ended when that name is gone. <see cref="PoolEvents"/> checks that the runtime behaves in this way.
/// </remarks>
internal sealed class PoolItem
{
    [ThreadStatic]
    private static PoolItem? _latest;

    private readonly Thread _thread = Thread.CurrentThread;
    private readonly string _name = new("Mesh test".AsSpan()); // a separate instance identifies this item
    private volatile bool _hasEnded;

    private PoolItem() => _thread.Name = _name;

    /// <summary>The item of this thread; null if no cluster has counted it.</summary>
    public static PoolItem? Current => _latest is { HasEnded: false } item ? item : null;

    public bool HasEnded => _hasEnded || !ReferenceEquals(_thread.Name, _name);

    /// <summary>Whether the thread sleeps, or waits for a lock, an event or a task.</summary>
    public bool IsBlocked => _thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);

    /// <summary>Whether the item runs a key, an actor or a connection. <c>Settle</c> never ignores such an item.</summary>
    public bool IsRequired { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the item itself waits for the cluster, so that the cluster must not wait for the item.</summary>
    public bool IsExempt { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>How long the cluster has waited for this item while its thread was blocked.</summary>
    public TimeSpan Waited { get; set; }

    /// <summary>Returns the item of this thread, which must belong to the pool.</summary>
    public static PoolItem GetOrBegin() => Current ?? (_latest = new());

    /// <summary>Runs a blocking wait. Meanwhile, no cluster waits for this thread.</summary>
    public static T RunExempt<T>(Func<T> wait)
    {
        var item = Thread.CurrentThread.IsThreadPoolThread ? GetOrBegin() : null;
        var wasExempt = item is { IsExempt: true };
        item?.IsExempt = true;
        try
        {
            return wait();
        }
        finally
        {
            item?.IsExempt = wasExempt;
        }
    }

    public void End()
    {
        _hasEnded = true;
        _thread.Name = null; // the setter would ignore the next item's equal name
    }
}
