namespace Mesh.Workflows;

/// <summary>The workers that one turn has asked for. A turn that is repeated for comparison gets the same answers. Thread-safe.</summary>
internal sealed class TurnWorkers(WorkerPool pool, string key)
{
    private readonly Dictionary<string, Worker?> _byStep = []; // also the lock, because an abandoned turn may still be running
    private Dictionary<string, bool>? _isPaced;

    /// <inheritdoc cref="WorkerPool.IsPaced"/>
    public bool IsPaced(OpenOperation step)
    {
        if (step.Lapses == 0)
        {
            return false;
        }

        lock (_byStep)
        {
            _isPaced ??= [];
            if (!_isPaced.TryGetValue(step.Name, out var isPaced))
            {
                isPaced = pool.IsPaced(step.Lapses);
                _isPaced[step.Name] = isPaced;
            }

            return isPaced;
        }
    }

    /// <inheritdoc cref="WorkerPool.TryReserve"/>
    public Worker? TryReserve(OpenOperation step)
    {
        lock (_byStep)
        {
            if (!_byStep.TryGetValue(step.Name, out var worker))
            {
                worker = pool.TryReserve(key, step.Lapses);
                _byStep[step.Name] = worker;
            }

            return worker;
        }
    }

    /// <summary>Frees the workers whose attempts have not begun.</summary>
    public void Cancel()
    {
        Worker[] workers;
        lock (_byStep)
        {
            workers = [.. _byStep.Values.OfType<Worker>()];
        }

        Array.ForEach(workers, pool.Cancel);
    }
}
