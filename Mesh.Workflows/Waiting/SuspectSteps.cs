using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>
/// Separates the steps that were running in two crashes, so that the next crash shows which step is the cause. All workflows of a node
/// share this object. Thread-safe.
/// </summary>
/// <remarks>
/// Suspects run one at a time, beside the ordinary steps. After <see cref="WorkflowLimits.SuspectTime"/>, the others join a suspect that
/// is still running, because long steps would otherwise wait for days. After a third crash, a suspect runs alone until it ends.
/// </remarks>
internal sealed class SuspectSteps(TimeProvider clock)
{
    private readonly Lock _lock = new();
    private int _running;
    private TimeSpan _aloneUntil;

    /// <summary>Raised when a suspect has ended.</summary>
    public event Action? Exited;

    public static bool IsSuspect(int lapses) => lapses >= WorkflowLimits.MaxLapses - 1;

    public bool CanEnter(int lapses)
    {
        lock (_lock)
        {
            return _running == 0 || (lapses < WorkflowLimits.MaxLapses && clock.Monotonic() >= _aloneUntil);
        }
    }

    public bool TryEnter(int lapses, out bool isAlone)
    {
        lock (_lock)
        {
            isAlone = _running == 0;
            if (!CanEnter(lapses))
            {
                return false;
            }

            if (isAlone)
            {
                _aloneUntil = lapses < WorkflowLimits.MaxLapses ? clock.Monotonic() + WorkflowLimits.SuspectTime : TimeSpan.MaxValue;
            }

            _running++;
            return true;
        }
    }

    public void Exit()
    {
        lock (_lock)
        {
            _running--;
        }

        Exited?.Invoke();
    }
}
