using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Routing;

/// <summary>
/// Keeps the calls to each key of one service in order: a key's next call begins when its previous call has ended. With one call in
/// flight, neither a retry nor a failover can change that order. Thread-safe.
/// </summary>
/// <param name="service">The service's name and limits.</param>
/// <param name="tracker">The tracker of a test cluster; null for any other node.</param>
internal sealed class KeyQueues(ServiceDefinition service, WorkTracker? tracker)
{
    /// <summary>Local calls can end without an await. After this many, a key lets other work use its thread.</summary>
    private const int CallsPerThread = 64;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, KeyQueue> _queues = []; // has a key as long as that key has a call
    private int _count;
    private RequestResult? _closedWith;

    public string Service => service.Name;

    /// <summary>The number of calls that wait or run.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Queues a call, or rejects it if a limit is reached or the queues are closed. The call never runs on the current thread.</summary>
    public void Add(string key, IOrderedCall call)
    {
        KeyQueue? created = null;
        RequestResult? rejection;
        lock (_gate)
        {
            _queues.TryGetValue(key, out var queue);
            rejection = _closedWith;
            if (rejection is null && FindExceededLimit(queue) is { } exceeded)
            {
                rejection = new() { Outcome = Outcome.Rejected, Reason = Reason.Overloaded, Detail = exceeded, RetryAfter = RetryAfter };
            }

            if (rejection is null)
            {
                _count++;
                queue ??= _queues[key] = created = new(this, key);
                queue.Waiting.Enqueue(call);
            }
        }

        if (rejection is not null)
        {
            call.Reject(rejection.Value);
        }
        else if (created is not null)
        {
            using var tracked = tracker?.Enter();
            WorkPool.Queue(created, preferLocal: false);
        }
    }

    /// <summary>Completes when the calls that are queued now have ended. Later calls do not delay it.</summary>
    public Task WaitForQueuedCallsAsync()
    {
        var marks = new List<Task>();
        lock (_gate)
        {
            foreach (var queue in _queues.Values)
            {
                var mark = new Mark();
                queue.Waiting.Enqueue(mark);
                marks.Add(mark.Task);
                _count++;
            }
        }

        return Task.WhenAll(marks);
    }

    /// <summary>Rejects the calls that have not begun, and all later calls. Returns the number of calls that were waiting.</summary>
    /// <remarks>A later call must not run, because it would take effect although an earlier call of its sender has not.</remarks>
    public int Close(in RequestResult rejection)
    {
        lock (_gate)
        {
            _closedWith = rejection;
        }

        return RejectWaiting(rejection);
    }

    /// <summary>Rejects the calls that have not begun, and returns their number.</summary>
    public int RejectWaiting(in RequestResult rejection)
    {
        var waiting = new List<IOrderedCall>();
        lock (_gate)
        {
            foreach (var queue in _queues.Values)
            {
                waiting.AddRange(queue.Waiting);
                queue.Waiting.Clear();
            }

            _count -= waiting.Count;
        }

        foreach (var call in waiting)
        {
            call.Reject(rejection);
        }

        return waiting.Count(call => call is not Mark);
    }

    private string? FindExceededLimit(KeyQueue? queue)
    {
        if (queue?.Waiting.Count >= service.MailboxLimit)
        {
            return $"{service.MailboxLimit} ordered calls to this key already wait on this node. Send more slowly, or raise "
                + $"mesh.services.{service.Name}.mailbox-limit.";
        }

        return _count >= Math.Max(1, service.QueueLimit)
            ? $"{_count} ordered calls to the service already wait or run on this node. Send more slowly, or raise "
                + $"mesh.services.{service.Name}.queue-limit."
            : null;
    }

    /// <summary>Returns a key's next call. If there is none, the key is removed, and its next call creates a new queue.</summary>
    private IOrderedCall? TakeNext(KeyQueue queue, bool hasCallEnded)
    {
        lock (_gate)
        {
            _count -= hasCallEnded ? 1 : 0;
            if (queue.Waiting.TryDequeue(out var next))
            {
                return next;
            }

            _queues.Remove(queue.Key);
            return null;
        }
    }

    private sealed class KeyQueue(KeyQueues owner, string key) : IThreadPoolWorkItem
    {
        private bool _hasRunCall;

        public string Key => key;

        public Queue<IOrderedCall> Waiting { get; } = new(1);

        public void Execute() => _ = RunAsync();

        private async Task RunAsync()
        {
            for (var left = CallsPerThread; left > 0; left--)
            {
                if (owner.TakeNext(this, _hasRunCall) is not { } call)
                {
                    return;
                }

                _hasRunCall = true;
                await call.RunAsync().ConfigureAwait(false);
            }

            WorkPool.Queue(this, preferLocal: false);
        }
    }

    /// <summary>Completes when the calls before it in a key's queue have ended.</summary>
    private sealed class Mark() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IOrderedCall
    {
        public ValueTask RunAsync()
        {
            SetResult();
            return default;
        }

        public void Reject(in RequestResult rejection) => SetResult();
    }
}
