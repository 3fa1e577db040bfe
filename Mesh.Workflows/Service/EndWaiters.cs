using Mesh.Primitives;

namespace Mesh.Workflows;

/// <summary>Lets callers wait briefly for the end of an instance, without holding its key. Thread-safe.</summary>
internal sealed class EndWaiters(TimeProvider clock)
{
    /// <summary>The limit of a wait. It is short, because a waiting request delays the handover of its key.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private const int RecentEnds = 4_096;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Waiters> _waiting = [];
    private readonly Dictionary<string, TimeSpan> _ended = []; // for a caller that has read the state just before the last commit
    private readonly Queue<string> _endedInOrder = new();

    /// <summary>Returns the instance after its end, or the given one if the end does not come in time.</summary>
    public async ValueTask<Instance> WaitAsync(Instance instance, CancellationToken cancellationToken)
    {
        Waiters? waiters;
        lock (_lock)
        {
            // An older end belongs to an instance that has been imported again.
            if (_ended.TryGetValue(instance.Id, out var endedAt) && clock.Monotonic() - endedAt < MaxWait)
            {
                return instance; // the caller asks again at once
            }

            if (!_waiting.TryGetValue(instance.Id, out waiters))
            {
                _waiting[instance.Id] = waiters = new();
            }

            waiters.Count++;
        }

        await ((Task)waiters.Task).WaitAsync(MaxWait, clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (--waiters.Count == 0)
            {
                _waiting.Remove(instance.Id);
            }
        }

        return waiters.Task.IsCompleted ? await waiters.Task.ConfigureAwait(false) : instance;
    }

    public void OnEnded(Instance instance)
    {
        lock (_lock)
        {
            _waiting.GetValueOrDefault(instance.Id)?.TrySetResult(instance);
            _ended[instance.Id] = clock.Monotonic();
            _endedInOrder.Enqueue(instance.Id);
            if (_endedInOrder.Count > RecentEnds)
            {
                _ended.Remove(_endedInOrder.Dequeue());
            }
        }
    }

    private sealed class Waiters() : TaskCompletionSource<Instance>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public int Count { get; set; }
    }
}
