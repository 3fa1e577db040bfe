using Akka.Actor;

namespace Mesh.Primitives;

/// <summary>Something to do later, once or repeatedly.</summary>
/// <param name="action">What to do.</param>
/// <param name="interval">Time between two runs; zero for a single one.</param>
/// <param name="cancelable">Cancels it; null if it can't be cancelled.</param>
internal sealed class ScheduledWork(Action action, TimeSpan interval, ICancelable? cancelable)
{
    private volatile bool _hasFailed;

    /// <summary>Time between two runs; zero or less for a single one.</summary>
    public TimeSpan Interval => interval;

    /// <summary>Whether it must not run any more: it was cancelled, or it has failed.</summary>
    public bool IsOver => _hasFailed || cancelable?.IsCancellationRequested == true;

    public void Run()
    {
        try
        {
            action();
        }
        catch (Exception)
        {
            _hasFailed = true;
            throw;
        }
    }
}
