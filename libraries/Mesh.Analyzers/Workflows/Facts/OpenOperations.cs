namespace Mesh.Analyzers;

/// <summary>The operations that a workflow has started and not yet awaited, at the place that the walker has reached.</summary>
/// <remarks>In doubt, an operation counts as awaited, so that correct code gets no warning.</remarks>
internal sealed class OpenOperations
{
    private readonly List<OpenOperation> _started = [];
    private readonly HashSet<OpenOperation> _open = [];

    /// <summary>The number of all operations so far, including the awaited ones.</summary>
    public int StartedCount => _started.Count;

    public OpenOperation[] ToArray() => [.. _open];

    public void Start(OpenOperation operation)
    {
        _started.Add(operation);
        _open.Add(operation);
    }

    public bool IsOpen(Value task) => task.Operations?.Any(_open.Contains) == true;

    public void Await(Value task)
    {
        var awaited = task.Operations ?? ToArray();
        _open.ExceptWith(awaited);
        if (awaited.Any(operation => operation.IsAlternative))
        {
            _open.RemoveWhere(operation => operation.IsAlternative);
        }
    }

    /// <summary>Walks an async function, and returns the operations of its task. Its caller continues at the first await.</summary>
    public IReadOnlyCollection<OpenOperation> WalkAsyncFunction(Action walk)
    {
        var (before, count) = (ToArray(), StartedCount);
        walk();
        OpenOperation[] operations = [.. _started.Skip(count), .. before.Except(_open)];
        _open.UnionWith(operations);
        return operations;
    }

    /// <summary>Walks code whose operations the code after it never sees open.</summary>
    public void WalkApart(Action walk)
    {
        var (before, count) = (ToArray(), StartedCount);
        walk();
        _open.ExceptWith(_started.Skip(count));
        _open.UnionWith(before);
    }

    /// <summary>Walks branches of which only one runs.</summary>
    /// <param name="branches">The branches.</param>
    /// <param name="walk">Walks a branch, and returns whether the code after the branches follows it.</param>
    public void WalkBranches<T>(IEnumerable<T> branches, Func<T, bool> walk)
    {
        var left = new List<OpenOperation>();
        foreach (var branch in branches)
        {
            var count = StartedCount;
            var continues = walk(branch);
            var started = _started.Skip(count).Where(_open.Contains).ToArray();
            _open.ExceptWith(started);
            left.AddRange(continues ? started : []);
        }

        left.ForEach(operation => operation.IsAlternative = true);
        _open.UnionWith(left);
    }
}

/// <summary>A step, a wait or a call of a workflow.</summary>
internal sealed class OpenOperation
{
    /// <summary>Whether a branch has started the operation. The variable that holds its task may hold that of another branch.</summary>
    public bool IsAlternative { get; set; }

    /// <summary>Whether a step is known to have no retries.</summary>
    public bool HasOneAttempt { get; set; }

    /// <summary>The members of shared objects that a step reads.</summary>
    public HashSet<Slot> ReadSlots { get; } = [];

    /// <summary>The shared objects of which a step may read any part.</summary>
    public HashSet<Value> ReadObjects { get; } = [];
}
