namespace Mesh.Primitives;

/// <summary>The only code of Mesh that changes the minimum of the thread pool. All nodes of a process share it. Thread-safe.</summary>
/// <remarks>
/// Above its minimum, the pool adds only about two threads a second. A minimum that this class has not set is the application's. The pool
/// returns to that value when no request remains.
/// </remarks>
/// <param name="read">Returns the pool's minimum.</param>
/// <param name="write">Sets the pool's minimum, as far as the pool allows.</param>
internal sealed class PoolMinimum(Func<int> read, Action<int> write)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<object, int> _requests = [];
    private int _application;
    private int _current; // the pool's minimum after the last update
    private int _lost;

    public static PoolMinimum Process { get; } = new(ReadProcess, WriteProcess);

    /// <summary>How far the minimum is above the application's minimum.</summary>
    public int Added => Update(static () => { });

    /// <summary>Raises the application's minimum for good, unless that minimum is higher.</summary>
    public void Raise(int threads) => Update(() => _application = Math.Max(_application, threads));

    /// <summary>Changes the number of threads that abandoned methods occupy. Each of them raises the minimum by one.</summary>
    public void AddLost(int change) => Update(() => _lost += change);

    /// <summary>Replaces the minimum that a node needs, and returns <see cref="Added"/>.</summary>
    /// <remarks>The highest request applies, and zero ends a request.</remarks>
    public int Request(object node, int threads) => Update(() =>
    {
        _requests.Remove(node);
        if (threads > 0)
        {
            _requests.Add(node, threads);
        }
    });

    private static int ReadProcess()
    {
        ThreadPool.GetMinThreads(out var workers, out _);
        return workers;
    }

    /// <summary>Has no effect if the runtime's configuration fixes the minimum.</summary>
    private static void WriteProcess(int workers)
    {
        ThreadPool.GetMinThreads(out _, out var completions);
        ThreadPool.GetMaxThreads(out var maximum, out _);
        ThreadPool.SetMinThreads(Math.Min(workers, maximum), completions);
    }

    private int Update(Action change)
    {
        lock (_gate)
        {
            var found = read();
            if (found != _current)
            {
                (_application, _current) = (found, found);
            }

            change();
            var wanted = Math.Max(_application + _lost, _requests.Values.DefaultIfEmpty().Max());
            if (wanted != _current)
            {
                write(wanted);
                _current = read();
            }

            return Math.Max(_current - _application, 0);
        }
    }
}
