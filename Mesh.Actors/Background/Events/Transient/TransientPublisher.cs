using System.Threading.Channels;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Sends the transient events of a node, with one batch in flight for each topic key. Thread-safe.</summary>
/// <remarks>
/// A batch that may have arrived is never sent again. Instead, each batch names its predecessor, so the topic key notices a lost batch.
/// A series ends with an empty batch, which reveals the loss of the last events.
/// </remarks>
/// <param name="topics">The transient topics.</param>
/// <param name="send">Sends the batches.</param>
/// <param name="limits">The longest deadline and the largest payload.</param>
/// <param name="node">The node's clock and log.</param>
/// <param name="counts">Counts the dropped events.</param>
/// <param name="id">Identifies this run of the node.</param>
internal sealed class TransientPublisher(
    TransientTopics topics, SendRequest send, RequestLimits limits, NodeContext node, TopicCounts counts, long id) : IDrainParticipant
{
    /// <summary>The maximum number of topic keys with an open series.</summary>
    public const int MaxKeys = 100_000;

    /// <summary>At this number of keys, publishers that can wait do so. The remaining keys are for the events of commits.</summary>
    public const int WindowKeys = MaxKeys / 2;

    /// <summary>The maximum total size of all queues.</summary>
    public const int MaxBytes = 64 * 1024 * 1024;

    /// <summary>How long a series stays open without events.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    private const int MaxBatchBytes = 256 * 1024;
    private const int MaxAttempts = 5;
    private const int MaxEndAttempts = 30;

    /// <summary>
    /// Limits the concurrent batches, which leaves most of <c>mesh.requests.max-in-flight</c> to the application's calls.
    /// </summary>
    private const int MaxBatchesInFlight = 1_024;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly Dictionary<TopicKey, TransientQueue> _queues = [];
    private readonly Channel<bool> _inFlight = Channel.CreateBounded<bool>(MaxBatchesInFlight); // a semaphore that needs no disposal
    private readonly TaskCompletionSource _flushed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isDraining;
    private volatile bool _isClosed;
    private long _queuedBytes;
    private long _unsent;
    private long _sequence;

    public TransientTopics Topics => topics;

    public int MaxPayloadBytes => limits.MaxPayloadBytes;

    /// <summary>Whether events are queued or in flight.</summary>
    public bool HasUnsentEvents => Volatile.Read(ref _unsent) > 0 || Volatile.Read(ref _queuedBytes) > 0;

    /// <summary>Queues an event, or drops it if there is no room. The task completes when the key's queue is within its window.</summary>
    public Task Publish(in TopicKey key, byte[] json) => TryPublish(key, json, canWait: false)!;

    /// <summary>Like <see cref="Publish"/>, but first waits while too many other keys have an open series.</summary>
    /// <exception cref="MeshException">The node has left its cluster.</exception>
    public Task PublishAsync(in TopicKey key, byte[] json, CancellationToken cancellationToken) =>
        TryPublish(key, json, canWait: true)?.WaitAsync(cancellationToken) ?? PublishLaterAsync(key, json, cancellationToken);

    /// <summary>Tells the listeners of a topic key that they have missed an event.</summary>
    public void ReportGap(in TopicKey key)
    {
        lock (_gate)
        {
            AddGap(GetQueue(key));
        }
    }

    /// <summary>Waits only for a backlog. Hooks, endpoints and hosted services continue to publish while the node stops.</summary>
    public Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _isDraining = true;
            return Task.WhenAll(_queues.Values.Select(queue => queue.Room)).WaitAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    public Task FlushAsync()
    {
        Close();
        return _flushed.Task;
    }

    /// <summary>Refuses further events, and ends each series. A series that the stop may have cut short ends with a gap.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            foreach (var queue in _queues.Values)
            {
                if (queue.WasUsedInDrain)
                {
                    AddGap(queue);
                }

                queue.WakeSender();
            }

            if (_queues.Count == 0)
            {
                _flushed.TrySetResult();
            }
        }
    }

    private async Task PublishLaterAsync(TopicKey key, byte[] json, CancellationToken cancellationToken)
    {
        Task? room;
        while ((room = TryPublish(key, json, canWait: true)) is null)
        {
            await Task.Delay(RetryDelay, node.RequestClock, cancellationToken).ConfigureAwait(false);
        }

        await room.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns null if the publisher must wait. Without a series, the listeners would not learn of a dropped event.</summary>
    private Task? TryPublish(in TopicKey key, byte[] json, bool canWait)
    {
        using var tracked = node.Tracker?.Enter();
        Task room;
        lock (_gate)
        {
            if (canWait && _isClosed)
            {
                return Task.FromException(CreateStoppedException(key));
            }

            if (canWait && _queues.Count >= WindowKeys && !_queues.ContainsKey(key))
            {
                return null;
            }

            var (queue, size) = (GetQueue(key), TransientQueue.GetSize(json));
            if (queue is not null && queue.Bytes + size <= TransientQueue.MaxBytes && _queuedBytes + size <= MaxBytes)
            {
                queue.Add(json);
                queue.WasUsedInDrain = _isDraining;
                _queuedBytes += size;
                return queue.Room;
            }

            AddGap(queue);
            room = queue?.Room ?? Task.CompletedTask;
        }

        OnDropped(key, 1, "too many events or topic keys are waiting on this node.");
        return room;
    }

    private void AddGap(TransientQueue? queue)
    {
        if (queue is not null)
        {
            var before = queue.Bytes;
            queue.AddGap();
            _queuedBytes += queue.Bytes - before;
        }
    }

    private TransientQueue? GetQueue(in TopicKey key)
    {
        if (!_queues.TryGetValue(key, out var queue) && _queues.Count < MaxKeys)
        {
            _queues[key] = queue = new();

            // The series must not inherit the context or the trace of its first publisher.
            WorkPool.Queue(
                static state => _ = state.Self.SendSeriesAsync(state.Key, state.Queue),
                (Self: this, Key: key, Queue: queue),
                preferLocal: false);
        }

        return queue;
    }

    private async Task SendSeriesAsync(TopicKey key, TransientQueue queue)
    {
        var (name, previous, endAttempts) = (key.ToString(), 0L, 0);
        while (true)
        {
            await WaitForEvents(queue).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var events = Take(queue);
            var batch = new TransientBatch(id, Interlocked.Increment(ref _sequence), previous, IsLast: events.Count == 0, events);
            previous = batch.Sequence;
            var result = await SendAsync(name, batch).ConfigureAwait(false);
            if (!result.IsReplied && events.Count(json => !json.IsEmpty) is > 0 and var lost)
            {
                OnDropped(key, lost, result.Detail ?? result.Reason.ToString());
            }

            Interlocked.Add(ref _unsent, -events.Count);
            endAttempts = batch.IsLast ? endAttempts + 1 : 0;

            // If another node has stood in for the owner, listeners may have stayed with the owner. The owner must learn of their gap.
            var ownerKnows = result.IsReplied && result.Node == topics.FindOwner(name);
            if (batch.IsLast && TryEndSeries(key, queue, ownerKnows || endAttempts >= MaxEndAttempts))
            {
                return;
            }
        }
    }

    private Task WaitForEvents(TransientQueue queue)
    {
        Task added;
        lock (_gate)
        {
            if (!queue.IsEmpty || _isClosed)
            {
                return Task.CompletedTask;
            }

            added = queue.Added;
        }

        return added.WaitAsync(Linger, node.RequestClock);
    }

    private List<ReadOnlyMemory<byte>> Take(TransientQueue queue)
    {
        lock (_gate)
        {
            var before = queue.Bytes;
            var events = queue.Take(Math.Min(MaxBatchBytes, limits.MaxPayloadBytes - TransientBatch.EmptyBytes));
            Interlocked.Add(ref _unsent, events.Count);
            _queuedBytes -= before - queue.Bytes;
            return events;
        }
    }

    private bool TryEndSeries(in TopicKey key, TransientQueue queue, bool isSettled)
    {
        lock (_gate)
        {
            if (!queue.IsEmpty || !(isSettled || _isClosed))
            {
                return false;
            }

            _queues.Remove(key);
            if (_isClosed && _queues.Count == 0)
            {
                _flushed.TrySetResult();
            }

            return true;
        }
    }

    /// <summary>Repeats a batch only if it has certainly not arrived.</summary>
    private async ValueTask<RequestResult> SendAsync(string key, TransientBatch batch)
    {
        var payload = batch.ToPayload();
        var options = new RequestOptions
        {
            Deadline = Deadline < limits.MaxDeadline ? Deadline : limits.MaxDeadline,
            Idempotent = false,
            IsSystemRequest = true,
        };
        for (var attempt = 1; ; attempt++)
        {
            await _inFlight.Writer.WriteAsync(true).ConfigureAwait(false);
            var result = await send(TopicKey.TransientService, key, payload, options, CancellationToken.None).ConfigureAwait(false);
            _inFlight.Reader.TryRead(out _);
            if (result.Outcome is not (Outcome.Rejected or Outcome.Unreachable) || batch.IsLast || _isClosed || attempt == MaxAttempts)
            {
                return result;
            }

            await Task.Delay(RetryDelay, node.RequestClock).ConfigureAwait(false);
        }
    }

    private MeshException CreateStoppedException(in TopicKey key) => new(
        EnumNames.Of(Reason.Draining),
        $"Cannot publish to '{key.Topic}': the node {node.Name} has left its cluster, and the event was not sent. End the work when "
        + "IHostApplicationLifetime.ApplicationStopping is canceled, or run it in a workflow's step, which another node continues.",
        Outcome.Rejected,
        Reason.Draining);

    private void OnDropped(in TopicKey key, int events, string cause)
    {
        counts.OnDropped(key.Topic, events);
        node.ThrottledLog.Of(key.Topic).TransientEventsDropped(key.Topic, cause);
    }
}
