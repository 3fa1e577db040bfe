using Mesh.Broadcasting;
using Mesh.Capabilities;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.MailDelivery;

/// <summary>The events that leave a node without a store: requests, one after the other for each receiver. Thread-safe.</summary>
/// <remarks>
/// Events flow from publishers to the keys of topics, to pages, and to subscribers. A key is held up only by what waits for later stages
/// than its own, so that memory is bounded and no stage waits for itself. A receiver that fails holds up nobody: what waits for those is
/// counted apart, and dropped when it is too much. Waiting events share a request, except those for a subscriber, where each can fail.
/// </remarks>
internal sealed class MemoryMail(SendRequest send, TimeSpan maxDeadline, NodeContext node, CancellationToken stop) : IDrainParticipant
{
    /// <summary>How many bytes may wait for the stages behind a key.</summary>
    public const int MaxBytes = 32 * 1024 * 1024;

    private const int BytesPerMessage = 256;
    private const string TooManyFail = "too many events are waiting for subscribers that keep failing.";
    private const int MaxUnderWay = 1_024;
    private const int Subscribers = TopicKey.MaxDepth + 1; // the last stage

    private static readonly TimeSpan CallTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ShortPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long events travel one by one after a node of release 1.5.0 has refused a batch.</summary>
    private static readonly TimeSpan PauseOfBatches = TimeSpan.FromSeconds(10);

    private readonly string _origin = Guid.NewGuid().ToString("N");
    private readonly Lock _gate = new();
    private readonly Dictionary<DurableKey, Mailbox> _mailboxes = [];
    private readonly long[] _bytes = new long[Subscribers + 1]; // by the stage of their receivers
    private readonly FifoSemaphore _underWay = new(MaxUnderWay, TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _retryNow = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _flushed;
    private long _failingBytes;
    private long _requests;
    private long _noBatchesUntil = long.MinValue; // in ticks of the monotonic clock

    /// <summary>The largest payload of a request.</summary>
    public int MaxPayloadBytes { get; init; } = TopicBatch.MaxBytes;

    /// <summary>Returns the <c>background-timeout</c> of a service.</summary>
    public Func<string, TimeSpan> GetTimeout { get; init; } = static _ => CallTime;

    /// <summary>Returns the retry limits of a service. An event is dropped after its last attempt.</summary>
    public Func<string, MailRetries> GetRetries { get; init; } = static _ => MailRetries.Default;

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

    /// <summary>Returns the stage of a key: the depth of a topic's page, or the last one.</summary>
    public static int StageOf(in DurableKey key) =>
        key.Service != TopicKey.Service ? Subscribers
        : key.Key.AsSpan().IndexOfAny('~', '/') is >= 0 and var at && key.Key[at] == '~'
            ? Math.Clamp(key.Key.IndexOf('/', at) - at - 1, 0, TopicKey.MaxDepth)
        : 0;

    /// <summary>Says why a key can't send for now, or returns null.</summary>
    /// <param name="stage">The key's stage.</param>
    /// <param name="isForEvent">Whether it works for an event. Then it gets more room than callers can fill.</param>
    public string? FaultOf(int stage, bool isForEvent)
    {
        lock (_gate)
        {
            var (waiting, most) =
                stage == Subscribers ? (_bytes[0], isForEvent ? 4L * MaxBytes : MaxBytes) : (_bytes.Skip(stage + 1).Sum(), MaxBytes);
            return waiting < most
                ? null
                : $"too many undelivered events: {waiting} bytes are waiting in the memory of {node.Name}; the maximum is {most}. Retry "
                    + "later, or configure a store with mesh.state.postgres.";
        }
    }

    public void Add(IEnumerable<OutgoingMessage> messages)
    {
        foreach (var message in messages)
        {
            lock (_gate)
            {
                var isFirst = !_mailboxes.TryGetValue(message.To, out var mailbox);
                mailbox ??= _mailboxes[message.To] = new(StageOf(message.To));
                if (mailbox.IsFailing && _failingBytes >= MaxBytes)
                {
                    LogDropped(message, tries: 0, TooManyFail);
                    continue;
                }

                Count(mailbox, SizeOf(message));
                if (!isFirst)
                {
                    mailbox.Waiting.Enqueue(message);
                    continue;
                }
            }

            // Without the context of the request that has sent it.
            WorkPool.Queue(static first => _ = first.Self.DeliverAllAsync(first.message), (Self: this, message), preferLocal: false);
        }
    }

    /// <summary>Ends the pauses between attempts, so that a reset drops those events at once.</summary>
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

    private static int SizeOf(OutgoingMessage message) => message.Body.Length + BytesPerMessage;

    private async Task DeliverAllAsync(OutgoingMessage first)
    {
        for (List<OutgoingMessage> messages = [first]; messages.Count > 0 && !stop.IsCancellationRequested;)
        {
            await DeliverInOrderAsync(messages).ConfigureAwait(false);
            lock (_gate)
            {
                var mailbox = _mailboxes[first.To];
                Count(mailbox, -messages.Sum(SizeOf));
                messages.Clear();
                mailbox.Take(messages, mailbox.Stage == Subscribers ? 0 : Math.Min(TopicBatch.MaxBytes, MaxPayloadBytes));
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
        StoredCall[] calls = [.. messages.Select(message => StoredCall.Parse(message.Method, message.Body)!.Value)]; // written by this node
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
                Volatile.Write(ref _noBatchesUntil, (node.RequestClock.Monotonic() + PauseOfBatches).Ticks);
            }
        }
    }

    /// <summary>Sends calls in one request, until it succeeds or is dropped. Returns false if the receiver accepts no batch.</summary>
    /// <param name="message">The message of the first call.</param>
    /// <param name="calls">The calls.</param>
    private async Task<bool> TryDeliverAsync(OutgoingMessage message, StoredCall[] calls)
    {
        var (call, payload, id) = (calls[0], TopicBatch.ToPayload(calls), NewId());
        for (var (tries, overloads) = (0, 0); await TrySendAsync(message.To, payload, id, call.Context).ConfigureAwait(false) is { } result;)
        {
            if (result.IsReplied)
            {
                SetFailing(message.To, isFailing: false);
                break;
            }

            if (calls.Length > 1 && result.Reason is Reason.Malformed or Reason.TooLarge)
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
            overloads += result.Reason == Reason.Overloaded && StageOf(message.To) == Subscribers ? 1 : 0;
            if (result.Reason == Reason.Overloaded
                ? overloads * ShortPause >= CallTime // it may stay so, and would hold up all topics of this node
                : result.Outcome != Outcome.Unreachable && result.Reason is not (Reason.Draining or Reason.Expired))
            {
                SetFailing(message.To, isFailing: true);
                var retries = GetRetries(message.To.Service);
                (var why, pause) = (result.Detail ?? $"{result.Reason}", retries.GetDelay(tries));
                if (retries.IsExhausted(++tries))
                {
                    LogDropped(message, tries, why);
                    break;
                }

                node.ThrottledLog.Of($"{message.To.Service} {message.Method}")
                    .EventFailed(message.To.Service, call.Method, message.To.Key, pause, why);
                id = result.Outcome == Outcome.Unknown ? id : MemoryEventId.CreateForRetry(id, tries);
            }

            await Volatile.Read(ref _retryNow).Task.WaitAsync(pause, node.RequestClock, stop)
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
                Count(mailbox, -SizeOf(message));
                LogDropped(message, tries: 0, TooManyFail);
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

    private void LogDropped(OutgoingMessage message, int tries, string why) =>
        node.ThrottledLog.Of($"{message.To.Service} {message.Method} dropped")
            .EventDropped(message.To.Service, StoredCall.GetMethod(message.Method), message.To.Key, tries, why);

    /// <summary>Returns null when the node stops or is reset.</summary>
    private async ValueTask<RequestResult?> TrySendAsync(DurableKey to, byte[] payload, string id, RequestContext? context)
    {
        if (node.IsResetting || !await _underWay.TakeAsync(stop).ConfigureAwait(false))
        {
            return null;
        }

        var timeout = GetTimeout(to.Service);
        var options = new RequestOptions
        {
            Deadline = timeout < maxDeadline ? timeout : maxDeadline,
            Idempotent = true,
            RequestId = id,
            IsSystemRequest = true,
            Context = context,
        };
        var result = await send(to.Service, to.Key, payload, options, CancellationToken.None).ConfigureAwait(false);
        _underWay.Release();
        return stop.IsCancellationRequested ? null : result;
    }

    private string NewId() => $"{_origin}-{Interlocked.Increment(ref _requests)}";

    /// <summary>What is on its way to one receiver. Guarded by the lock.</summary>
    private sealed class Mailbox(int stage)
    {
        public int Stage => stage;

        /// <summary>The messages behind those that are being sent.</summary>
        public Queue<OutgoingMessage> Waiting { get; } = new();

        /// <summary>The size of all of them.</summary>
        public long Bytes { get; set; }

        public bool IsFailing { get; set; }

        /// <summary>Moves the first waiting message to an empty list, and further messages up to a total size.</summary>
        public void Take(List<OutgoingMessage> taken, int maxBytes)
        {
            for (var room = maxBytes; Waiting.TryPeek(out var next) && (taken.Count == 0 || SizeOf(next) <= room); room -= SizeOf(next))
            {
                taken.Add(Waiting.Dequeue());
            }
        }
    }
}
