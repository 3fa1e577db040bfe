namespace Mesh.Workflows;

/// <summary>Lets another thread see whether the workflow's code in a turn still reaches its next wait. Thread-safe.</summary>
internal sealed class TurnProgress
{
    [ThreadStatic]
    private static TurnProgress? _current;

    private int _count;
    private volatile bool _isAbandoned;
    private volatile bool _isConstructing;

    /// <summary>Whether nobody waits for the turn on this thread.</summary>
    public static bool IsCurrentAbandoned => _current is { _isAbandoned: true };

    /// <summary>Zero until the turn begins, and then changes whenever the method continues.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Whether the turn is creating the workflow object or its dependencies.</summary>
    public bool IsConstructing => _isConstructing;

    /// <summary>Sets <see cref="IsConstructing"/> for the turn on this thread.</summary>
    public static void ReportConstruction(bool isConstructing)
    {
        if (_current is { } progress)
        {
            progress._isConstructing = isConstructing;
        }
    }

    /// <summary>Counts progress of the turn on this thread.</summary>
    public static void Report()
    {
        if (_current is { } progress)
        {
            Interlocked.Increment(ref progress._count);
        }
    }

    /// <summary>Runs the turn on this thread.</summary>
    public T Run<T>(Func<T> turn)
    {
        _current = this;
        try
        {
            Report();
            return turn();
        }
        finally
        {
            _current = null;
        }
    }

    /// <summary>Makes the turn end as soon as the workflow's code returns control.</summary>
    public void Abandon() => _isAbandoned = true;
}
