using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>
/// Separates the steps that were running in two crashes, so that the next crash shows which step is the cause. All workflows of a node
/// share this object. Thread-safe.
/// </summary>
/// <remarks>
/// Suspects run one at a time, beside the ordinary steps. Most crashes have another cause, so the remaining suspects run together when
/// one suspect, or a series of them, has taken <see cref="WorkflowLimits.SuspectTime"/>. After a third crash, each runs alone to its end.
/// </remarks>
internal sealed class SuspectSteps(TimeProvider clock)
{
    private readonly Lock _lock = new();
    private int _running;
    private TimeSpan _aloneUntil;
    private TimeSpan _seriesBeganAt;
    private TimeSpan? _lastExitAt;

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
            isAlone = false;
            if (!CanEnter(lapses))
            {
                return false;
            }

            if (_running == 0)
            {
                var now = clock.Monotonic();
                _seriesBeganAt = now - _lastExitAt < WorkflowLimits.SuspectTime ? _seriesBeganAt : now;
                _aloneUntil = GetIsolationEnd(lapses, now);
                isAlone = _aloneUntil > now;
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
            _lastExitAt = clock.Monotonic();
        }

        Exited?.Invoke();
    }

    private TimeSpan GetIsolationEnd(int lapses, TimeSpan now)
    {
        if (lapses >= WorkflowLimits.MaxLapses)
        {
            return TimeSpan.MaxValue;
        }

        return now - _seriesBeganAt < WorkflowLimits.SuspectTime ? now + WorkflowLimits.SuspectTime : now;
    }
}
