using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Delivers the events of a node without a store as requests, one request at a time for each receiver. Thread-safe.</summary>
/// <remarks>
/// Events flow through stages: from publishers to the keys of topics, to pages, and to subscribers. Only events that wait for later stages
/// block a key (backpressure), so that memory is bounded and no stage waits for itself. A failing receiver blocks no key: the events for
/// failing receivers are counted separately, and dropped when they exceed the limit. Waiting events share a request, except events for a
/// subscriber, because each of them can fail separately.
/// </remarks>
internal sealed class MemoryMail(SendRequest send, TimeSpan maxDeadline, NodeContext node, CancellationToken stopping)
    : IDrainParticipant
{
    /// <summary>The maximum number of bytes that may wait for the stages after a key's stage.</summary>
    public const int MaxBytes = 32 * 1024 * 1024;

    private const int BytesPerMessage = 256;
    private const string FailingBacklogError = "too many events are waiting for subscribers that keep failing.";
    private const int MaxInFlight = 1_024;
    private const int SubscriberStage = TopicKey.MaxDepth + 1; // the last stage

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long events are sent individually after a node has refused a batch as too large.</summary>
    private static readonly TimeSpan BatchingPause = TimeSpan.FromSeconds(10);

    private readonly string _origin = Guid.NewGuid().ToString("N");
    private readonly Lock _gate = new();
    private readonly Dictionary<DurableKey, Mailbox> _mailboxes = [];
    private readonly long[] _bytes = new long[SubscriberStage + 1]; // by the stage of their receivers
    private readonly FifoSemaphore _inFlight = new(MaxInFlight, TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _retryNow = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _flushed;
    private long _failingBytes;
    private long _requests;
    private long _noBatchesUntil = long.MinValue; // in ticks of the monotonic clock

    /// <summary>The largest payload of a request.</summary>
    public int MaxPayloadBytes { get; init; } = TopicBatch.MaxBytes;

    /// <summary>Returns the timeout for a service and a stored method name.</summary>
    public Func<string, string, TimeSpan> GetTimeout { get; init; } = static (_, _) => CallTimeout;

    /// <summary>Returns the retry limits for a service and a stored method name. An event is dropped after its last attempt.</summary>
    public Func<string, string, MailRetries> GetRetries { get; init; } = static (_, _) => MailRetries.Default;

    /// <summary>Whether no message waits.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _mailboxes.Count == 0;
            }
        }
    }

    /// <summary>Returns the stage of a key: 0 for a topic's key, the depth for a page, and the last stage for any other key.</summary>
    public static int GetStage(in DurableKey key) =>
        key.Service != TopicKey.Service ? SubscriberStage
        : key.Key.AsSpan().IndexOfAny('~', '/') is >= 0 and var at && key.Key[at] == '~'
            ? Math.Clamp(key.Key.IndexOf('/', at) - at - 1, 0, TopicKey.MaxDepth)
        : 0;

    /// <summary>Returns an error if a key must not send now, because too many events are waiting; otherwise null.</summary>
    /// <param name="stage">The key's stage.</param>
    /// <param name="isForEvent">
    /// Whether the key is handling an event. A subscriber then has a higher limit, which callers cannot use up.
    /// </param>
    public string? CheckCapacity(int stage, bool isForEvent)
    {
        lock (_gate)
        {
            var (waiting, limit) =
                stage == SubscriberStage ? (_bytes[0], isForEvent ? 4L * MaxBytes : MaxBytes) : (_bytes.Skip(stage + 1).Sum(), MaxBytes);
            return waiting < limit
                ? null
                : $"too many undelivered events: {waiting} bytes are waiting in the memory of {node.Name}; the maximum is {limit}. Retry "
                    + $"later, or configure a store with {StoreSettings.Postgres}.";
        }
    }

    public void Add(IEnumerable<OutgoingMessage> messages)
    {
        foreach (var message in messages)
        {
            lock (_gate)
            {
                var isFirst = !_mailboxes.TryGetValue(message.To, out var mailbox);
                mailbox ??= _mailboxes[message.To] = new(GetStage(message.To));
                if (mailbox.IsFailing && _failingBytes >= MaxBytes)
                {
                    LogDropped(message, tries: 0, FailingBacklogError);
                    continue;
                }

                Count(mailbox, GetSize(message));
                if (!isFirst)
                {
                    mailbox.Waiting.Enqueue(message);
                    continue;
                }
            }

            // The delivery must not inherit the execution context of the request that sent the message.
            using var tracked = node.Tracker?.Enter();
            WorkPool.Queue(static first => _ = first.Self.DeliverAllAsync(first.message), (Self: this, message), preferLocal: false);
        }
    }

    /// <summary>Ends the pauses between attempts, so that a reset drops the waiting events at once.</summary>
    public void RetryNow() => Interlocked.Exchange(ref _retryNow, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Does not wait, because the keys of this node publish until they have stopped.</summary>
    public Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task FlushAsync()
    {
        lock (_gate)
        {
            return _mailboxes.Count == 0 ? Task.CompletedTask : (_flushed = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private static int GetSize(OutgoingMessage message) => message.Bytes + BytesPerMessage;

    private async Task DeliverAllAsync(OutgoingMessage first)
    {
        for (List<OutgoingMessage> messages = [first]; messages.Count > 0 && !stopping.IsCancellationRequested;)
        {
            await DeliverInOrderAsync(messages).ConfigureAwait(false);
            lock (_gate)
            {
                var mailbox = _mailboxes[first.To];
                Count(mailbox, -messages.Sum(GetSize));
                messages.Clear();
                mailbox.Take(messages, mailbox.Stage == SubscriberStage ? 0 : Math.Min(TopicBatch.MaxBytes, MaxPayloadBytes));
                if (messages.Count == 0)
                {
                    _mailboxes.Remove(first.To);
                }

                if (_mailboxes.Count == 0)
                {
                    _flushed?.TrySetResult();
                }
            }
        }
    }

    private async Task DeliverInOrderAsync(List<OutgoingMessage> messages)
    {
        // This node has written the envelopes.
        StoredCall[] calls = [.. messages.Select(message => EnvelopeCodec.Read(new(message.Method, message.Body), message.Envelope)!.Value)];
        for (var next = 0; next < calls.Length;)
        {
            var mayBatch = node.RequestClock.Monotonic().Ticks >= Volatile.Read(ref _noBatchesUntil);
            var count = mayBatch ? TopicBatch.CountShared(calls.AsSpan(next)) : 1;
            if (await TryDeliverAsync(messages[next], calls[next..(next + count)]).ConfigureAwait(false))
            {
                next += count;
            }
            else
            {
                Volatile.Write(ref _noBatchesUntil, (node.RequestClock.Monotonic() + BatchingPause).Ticks);
            }
        }
    }

    /// <summary>Sends calls in one request, until it succeeds or is dropped. Returns false if the receiver accepts no batch.</summary>
    /// <param name="message">The message of the first call.</param>
    /// <param name="calls">The calls.</param>
    private async Task<bool> TryDeliverAsync(OutgoingMessage message, StoredCall[] calls)
    {
        var (call, payload, id) = (calls[0], TopicBatch.ToPayload(calls), NewId());
        var began = node.RequestClock.Monotonic();
        for (var (tries, overloads) = (0, 0); await TrySendAsync(message, payload, id, call.Context).ConfigureAwait(false) is { } result;)
        {
            if (result.IsReplied)
            {
                SetFailing(message.To, isFailing: false);
                break;
            }

            if (calls.Length > 1 && result.Reason == Reason.TooLarge)
            {
                return false;
            }

            if (result.Reason == Reason.Forbidden) // a retry would be refused too, and would block the subscriber's other events
            {
                SetFailing(message.To, isFailing: false);
                LogDropped(message, tries + 1, result.Detail ?? $"{result.Reason}");
                break;
            }

            var pause = ShortPause;
            var later = RetryLaterRules.FindReason(result.Outcome, result.Reason, result.Detail) is null ? null : result.RetryAfter;
            overloads += later is null && result.Reason == Reason.Overloaded && GetStage(message.To) == SubscriberStage ? 1 : 0;
            if (later is not null && RetryLaterRules.IsFree(node.RequestClock.Monotonic() - began))
            {
                SetFailing(message.To, isFailing: true); // the subscriber's waiting events must not block the topics
                pause = later.Value;
                node.Retries.AddPostponed(message.To.Service);
                node.ThrottledLog.Of($"{message.To.Service} {message.Method} postponed")
                    .WorkPostponed(message.To.Service, message.To.Key, call.Method, pause, result.Detail!);
            }
            else if (later is null && result.Reason == Reason.Overloaded
                ? overloads * ShortPause >= CallTimeout // a lasting overload would block all topics of this node
                : result.Outcome != Outcome.Unreachable && result.Reason is not (Reason.Draining or Reason.Expired))
            {
                SetFailing(message.To, isFailing: true);
                var retries = GetRetries(message.To.Service, message.Method);
                var reason = result.Detail ?? $"{result.Reason}";
                pause = RetryLaterRules.GetCountedDelay(
                    later, node.Jitter.Shorten(retries.GetDelay(tries), message.To.Service, message.To.Key, name: "", tries + 1));
                if (retries.IsExhausted(++tries))
                {
                    LogDropped(message, tries, reason);
                    break;
                }

                node.ThrottledLog.Of($"{message.To.Service} {message.Method}")
                    .EventFailed(message.To.Service, call.Method, message.To.Key, pause, reason);
                id = result.Outcome == Outcome.Unknown ? id : MemoryEventId.CreateForRetry(id, tries);
            }

            await Volatile.Read(ref _retryNow).Task.WaitAsync(pause, node.RequestClock, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return true;
    }

    private void Count(Mailbox mailbox, long bytes)
    {
        mailbox.Bytes += bytes;
        (mailbox.IsFailing ? ref _failingBytes : ref _bytes[mailbox.Stage]) += bytes;
    }

    private void SetFailing(in DurableKey receiver, bool isFailing)
    {
        lock (_gate)
        {
            var mailbox = _mailboxes[receiver];
            while (isFailing && !mailbox.IsFailing && _failingBytes >= MaxBytes && mailbox.Waiting.TryDequeue(out var message))
            {
                Count(mailbox, -GetSize(message));
                LogDropped(message, tries: 0, FailingBacklogError);
            }

            if (mailbox.IsFailing != isFailing)
            {
                var bytes = mailbox.Bytes;
                Count(mailbox, -bytes);
                mailbox.IsFailing = isFailing;
                Count(mailbox, bytes);
            }
        }
    }

    private void LogDropped(OutgoingMessage message, int tries, string reason) =>
        node.ThrottledLog.Of($"{message.To.Service} {message.Method} dropped")
            .EventDropped(message.To.Service, message.Method, message.To.Key, tries, reason);

    /// <summary>Sends one request. Returns null if the node stops or is reset.</summary>
    private async ValueTask<RequestResult?> TrySendAsync(OutgoingMessage message, byte[] payload, string id, RequestContext? context)
    {
        if (node.IsResetting || !await _inFlight.TakeAsync(stopping).ConfigureAwait(false))
        {
            return null;
        }

        var to = message.To;
        var timeout = GetTimeout(to.Service, message.Method);
        var options = new RequestOptions
        {
            Deadline = timeout < maxDeadline ? timeout : maxDeadline,
            Idempotent = true,
            RequestId = id,
            IsSystemRequest = true,
            Context = context,
        };
        var result = await send(to.Service, to.Key, payload, options, CancellationToken.None).ConfigureAwait(false);
        _inFlight.Release();
        return stopping.IsCancellationRequested ? null : result;
    }

    private string NewId() => $"{_origin}-{Interlocked.Increment(ref _requests)}";

    /// <summary>The undelivered messages for one receiver. Guarded by the lock.</summary>
    private sealed class Mailbox(int stage)
    {
        public int Stage => stage;

        /// <summary>The messages that are queued behind the messages in flight.</summary>
        public Queue<OutgoingMessage> Waiting { get; } = new();

        /// <summary>The total size of the waiting messages and the messages in flight.</summary>
        public long Bytes { get; set; }

        public bool IsFailing { get; set; }

        /// <summary>Moves the first waiting message to an empty list, and further messages up to a total size.</summary>
        public void Take(List<OutgoingMessage> taken, int maxBytes)
        {
            for (var remaining = maxBytes;
                Waiting.TryPeek(out var next) && (taken.Count == 0 || GetSize(next) <= remaining);
                remaining -= GetSize(next))
            {
                taken.Add(Waiting.Dequeue());
            }
        }
    }
}
