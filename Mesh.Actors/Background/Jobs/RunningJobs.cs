using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Passes the cancellation of a job to its attempt on this node. Thread-safe.</summary>
/// <remarks>A signal can overtake the answer of the take or the insert that starts the attempt, so the latest signals are kept.</remarks>
internal sealed class RunningJobs
{
    private const int MaxKeptSignals = 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<(DurableKey Key, MessageName Job), RunningJob> _running = [];
    private readonly OrderedDictionary<(DurableKey Key, MessageName Job), bool> _canceled = [];

    /// <summary>Returns the signals of a new attempt, which may be canceled already.</summary>
    public RunningJob Begin(WorkRow job, TimeSpan now)
    {
        var attempt = new RunningJob();
        lock (_lock)
        {
            _running[(job.Key, job.Name)] = attempt;
            if (!_canceled.ContainsKey((job.Key, job.Name)))
            {
                return attempt;
            }
        }

        attempt.Cancel(now);
        return attempt;
    }

    public void End(WorkRow job, RunningJob attempt)
    {
        lock (_lock)
        {
            if (_running.GetValueOrDefault((job.Key, job.Name)) == attempt) // an abandoned attempt can end during the next one
            {
                _running.Remove((job.Key, job.Name));
            }
        }
    }

    public void Cancel(DurableKey key, MessageName job, TimeSpan now)
    {
        RunningJob? attempt;
        lock (_lock)
        {
            attempt = _running.GetValueOrDefault((key, job));
            if (_canceled.TryAdd((key, job), true) && _canceled.Count > MaxKeptSignals)
            {
                _canceled.RemoveAt(0);
            }
        }

        attempt?.Cancel(now);
    }
}
