using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>
/// Lets callers wait briefly for what a commit brings, such as the end of an instance, without holding its key. Thread-safe.
/// </summary>
internal sealed class CommitWaiters<T>(TimeProvider clock)
    where T : class
{
    /// <summary>The limit of a wait. It is short, because a waiting request delays the handover of its key.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private const int MaxRecent = 4_096;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Waiters> _waiting = [];
    private readonly Dictionary<string, TimeSpan> _recent = []; // for a caller that has read the state just before the commit
    private readonly Queue<string> _recentInOrder = new();

    /// <summary>Returns the value for an ID; null if the caller must read the state again.</summary>
    public async ValueTask<T?> WaitAsync(string id, CancellationToken cancellationToken)
    {
        Waiters? waiters;
        lock (_lock)
        {
            // An older commit belongs to an instance that has been imported again.
            if (_recent.TryGetValue(id, out var committedAt) && clock.Monotonic() - committedAt < MaxWait)
            {
                return null;
            }

            if (!_waiting.TryGetValue(id, out waiters) || waiters.Task.IsCompleted)
            {
                _waiting[id] = waiters = new();
            }

            waiters.Count++;
        }

        using var tracked = WorkTracker.Current?.BeginRequest();
        await ((Task)waiters.Task).WaitAsync(MaxWait, clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (--waiters.Count == 0 && _waiting.GetValueOrDefault(id) == waiters)
            {
                _waiting.Remove(id);
            }
        }

        return waiters.Task.IsCompleted ? await waiters.Task.ConfigureAwait(false) : null;
    }

    public void OnCommitted(string id, T value)
    {
        Waiters? waiters;
        lock (_lock)
        {
            waiters = _waiting.GetValueOrDefault(id);
            _recent[id] = clock.Monotonic();
            _recentInOrder.Enqueue(id);
            if (_recentInOrder.Count > MaxRecent)
            {
                _recent.Remove(_recentInOrder.Dequeue());
            }
        }

        waiters?.TrySetResult(value);
    }

    /// <summary>Lets callers wait for an ID again.</summary>
    public void Forget(string id)
    {
        lock (_lock)
        {
            _recent.Remove(id);
        }
    }

    /// <summary>A simulation has only one thread. Otherwise, no caller continues on the thread of the commit.</summary>
    private sealed class Waiters() : TaskCompletionSource<T>(
        WorkPool.IsSimulated ? default : TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public int Count { get; set; }
    }
}
