using System.Text;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Sends a request to the owner of an instance.</summary>
internal delegate ValueTask<RequestResult> SendToInstance(string key, byte[] payload);

/// <summary>
/// Keeps the owners of instances informed of the attempts on this node: it renews their leases, and reports their ends until the owner
/// has stored them. Thread-safe.
/// </summary>
/// <remarks>An instance has at most one request in flight, which carries all its news, because each request costs a commit.</remarks>
internal sealed class StepReporter : IDisposable
{
    /// <summary>An owner that keeps refusing a report will not take it later. The lease then expires, and the step runs again.</summary>
    private const int MaxRefusals = 5;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, InstanceAttempts> _instances = [];
    private readonly WorkflowDefinition _definition;
    private readonly NodeContext _node;
    private readonly SendToInstance _send;
    private readonly Action<IReadOnlyList<string>> _stop;
    private readonly ITimer _timer;
    private TaskCompletionSource? _empty;
    private bool _isTicking;
    private volatile bool _isDisposed;
    private int _count;

    /// <param name="definition">The workflow.</param>
    /// <param name="node">This node.</param>
    /// <param name="send">Sends the reports.</param>
    /// <param name="stop">Stops the attempts that their owner no longer wants.</param>
    public StepReporter(WorkflowDefinition definition, NodeContext node, SendToInstance send, Action<IReadOnlyList<string>> stop)
    {
        (_definition, _node, _send, _stop) = (definition, node, send, stop);
        _timer = node.RequestClock.CreateTimer(_ => RenewLeases(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The number of attempts that have not ended, or whose end is not stored yet.</summary>
    public int Count => Volatile.Read(ref _count);

    public bool IsDraining { get; set; }

    /// <summary>Called with the ID of an attempt whose end the owner has answered, possibly more than once.</summary>
    public required Action<string> OnReported { get; init; }

    /// <summary>Called with the IDs of running attempts whose outcomes the owner no longer wants.</summary>
    public required Action<IReadOnlyList<string>> Discard { get; init; }

    public bool Contains(string key, string attempt)
    {
        lock (_lock)
        {
            return _instances.GetValueOrDefault(key)?.Since.ContainsKey(attempt) == true;
        }
    }

    /// <summary>Whether the lease of an attempt certainly holds, so that no other attempt can have replaced it.</summary>
    public bool HasLease(string key, string attempt)
    {
        var now = _node.RequestClock.Monotonic();
        lock (_lock)
        {
            return now < _instances.GetValueOrDefault(key)?.LeaseEnds.GetValueOrDefault(attempt);
        }
    }

    /// <summary>Begins to renew the lease of an attempt.</summary>
    /// <param name="key">The key of the instance.</param>
    /// <param name="attempt">The ID of the attempt.</param>
    /// <param name="leasedAt">When the turn began that gave the attempt its first lease, as monotonic time.</param>
    public void Add(string key, string attempt, TimeSpan leasedAt)
    {
        var now = _node.RequestClock.Monotonic();
        bool startsTimer;
        lock (_lock)
        {
            if (!_instances.TryGetValue(key, out var instance))
            {
                instance = new(key);
                _instances[key] = instance;
            }

            instance.Since[attempt] = now;
            instance.LeaseEnds[attempt] = leasedAt + WorkflowLimits.MinLease;
            instance.RenewAt = Min(instance.RenewAt, GetRenewalTime(leasedAt, leasedAt));
            _count++;
            startsTimer = !_isTicking;
            _isTicking = true;
        }

        if (startsTimer)
        {
            _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }
    }

    public void Report(string key, StepReport report)
    {
        InstanceAttempts instance;
        lock (_lock)
        {
            instance = _instances[key];
            instance.Ended.Add(report);
            if (!instance.TryBeginSending())
            {
                return;
            }
        }

        _ = SendAllAsync(instance);
    }

    /// <summary>Completes when <see cref="Count"/> is zero.</summary>
    public Task WaitUntilEmptyAsync()
    {
        lock (_lock)
        {
            return _count == 0 ? Task.CompletedTask : (_empty ??= new()).Task;
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer.Dispose();
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    /// <summary>Two renewals in a row can fail before the lease expires.</summary>
    private static TimeSpan GetRenewalTime(TimeSpan since, TimeSpan now) => now + (WorkflowLimits.GetLease(now - since) / 3) - (Tick / 2);

    private void RenewLeases()
    {
        var now = _node.RequestClock.Monotonic();
        var due = new List<InstanceAttempts>();
        bool continues;
        lock (_lock)
        {
            foreach (var instance in _instances.Values.Where(instance => IsRenewalDue(instance, now) || IsDraining))
            {
                if (instance.TryBeginSending())
                {
                    due.Add(instance);
                }
            }

            // Decided under the lock, so that either this method or a concurrent Add sets the timer.
            _isTicking = _instances.Count > 0;
            continues = _isTicking;
        }

        if (continues && !_isDisposed)
        {
            _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }

        foreach (var instance in due)
        {
            _ = SendAllAsync(instance);
        }
    }

    private bool IsRenewalDue(InstanceAttempts instance, TimeSpan now) =>
        instance.RenewAt <= now && _definition.Safeguards.IsOn(Safeguard.StepLeasesAreRenewed);

    private async Task SendAllAsync(InstanceAttempts instance)
    {
        var (failures, refusals) = (0, 0);
        while (!_isDisposed && TakeBatch(instance) is { } batch)
        {
            var sentAt = _node.RequestClock.Monotonic();
            var result = await TrySendAsync(instance.Key, batch).ConfigureAwait(false);
            refusals = result.Outcome is Outcome.Refused or Outcome.HandlerFailed ? refusals + 1 : 0;
            if (result.IsReplied || refusals == MaxRefusals || _node.IsResetting)
            {
                (failures, refusals) = (0, 0);
                OnAnswer(instance, batch, result, sentAt);
                continue;
            }

            var pause = Min(FirstPause * (1 << Math.Min(failures, 10)), MaxPause);
            failures++;
            if (pause == MaxPause || refusals > 0)
            {
                _node.ThrottledLog.Of(_definition.Service).StepsNotReported(
                    instance.Key, _definition.Service, result.Detail ?? $"{result.Reason}");
            }

            await Task.Delay(pause, _node.RequestClock).ConfigureAwait(false);
        }
    }

    private void OnAnswer(InstanceAttempts instance, StepReports batch, in RequestResult result, TimeSpan sentAt)
    {
        var answer = result.IsReplied ? new RawJson(Encoding.UTF8.GetString(result.Payload.Span)).ToRecord<StepReportAnswer>() : null;
        if (answer is not null && batch.Running.Count > 0)
        {
            _stop(answer.Stop);
            Discard(answer.Obsolete ?? []);
            ExtendLeases(instance, batch.Running, sentAt);
        }

        foreach (var report in batch.Ended)
        {
            OnReported(report.Attempt);
        }

        // A node that drains gives postponed results up. Their steps run again.
        var isPostponed = answer is { IsPostponed: true } && !IsDraining;
        Acknowledge(instance, isPostponed ? batch with { Ended = [] } : batch, sentAt, isPostponed);
    }

    private async ValueTask<RequestResult> TrySendAsync(string key, StepReports batch)
    {
        try
        {
            return await _send(key, batch.ToPayload()).ConfigureAwait(false);
        }
        catch (Exception exception) // nobody awaits the loop, so an exception would leave the instance without reports
        {
            return new() { Outcome = Outcome.HandlerFailed, Detail = exception.ReadMessage() };
        }
    }

    /// <summary>Returns the next request; null if there is nothing to send, which ends the sending.</summary>
    private StepReports? TakeBatch(InstanceAttempts instance)
    {
        lock (_lock)
        {
            var renews = instance.Since.Count > 0 && IsRenewalDue(instance, _node.RequestClock.Monotonic());
            if ((instance.Ended.Count == 0 || (instance.IsPostponed && !IsDraining)) && !renews)
            {
                instance.IsSending = false;
                if (instance.Since.Count == 0)
                {
                    _instances.Remove(instance.Key);
                }

                return null;
            }

            var ended = instance.PeekEnded(_definition.Safeguards.IsOn(Safeguard.BatchedReports) ? WorkflowValues.MaxBytes : 0);
            return new(ended, renews ? [.. instance.Since.Keys.Except(ended.Select(report => report.Attempt))] : []);
        }
    }

    private void ExtendLeases(InstanceAttempts instance, IReadOnlyList<string> attempts, TimeSpan sentAt)
    {
        lock (_lock)
        {
            foreach (var attempt in attempts)
            {
                instance.LeaseEnds[attempt] = sentAt + WorkflowLimits.GetLease(sentAt - instance.Since[attempt]);
            }
        }
    }

    private void Acknowledge(InstanceAttempts instance, StepReports batch, TimeSpan sentAt, bool isPostponed)
    {
        TaskCompletionSource? empty = null;
        lock (_lock)
        {
            instance.IsPostponed = isPostponed;
            instance.Ended.RemoveRange(0, batch.Ended.Count);
            foreach (var report in batch.Ended)
            {
                instance.Since.Remove(report.Attempt);
                instance.LeaseEnds.Remove(report.Attempt);
            }

            if (batch.Running.Count > 0 || instance.Since.Count == 0 || (isPostponed && instance.RenewAt <= sentAt))
            {
                instance.RenewAt = instance.Since.Values.Select(since => GetRenewalTime(since, sentAt)).Append(TimeSpan.MaxValue).Min();
            }

            _count -= batch.Ended.Count;
            if (_count == 0)
            {
                (empty, _empty) = (_empty, null);
            }
        }

        empty?.SetResult();
    }

    /// <summary>The attempts of one instance on this node. Guarded by the reporter's lock.</summary>
    private sealed class InstanceAttempts(string key)
    {
        public string Key => key;

        /// <summary>When each attempt was added, by its ID.</summary>
        public Dictionary<string, TimeSpan> Since { get; } = [];

        /// <summary>The earliest time at which the lease of each attempt can expire.</summary>
        public Dictionary<string, TimeSpan> LeaseEnds { get; } = [];

        public List<StepReport> Ended { get; } = [];

        public TimeSpan RenewAt { get; set; } = TimeSpan.MaxValue;

        /// <summary>Whether the ended attempts wait for the next renewal, because the instance has had no room for them.</summary>
        public bool IsPostponed { get; set; }

        public bool IsSending { get; set; }

        /// <summary>Returns false if a loop is already sending. That loop looks for news under the lock before it ends.</summary>
        public bool TryBeginSending()
        {
            if (IsSending)
            {
                return false;
            }

            IsSending = true;
            return true;
        }

        /// <summary>Returns the oldest reports that fit into a size, but at least one if there is any.</summary>
        public List<StepReport> PeekEnded(int maxBytes)
        {
            var (batch, bytes) = (new List<StepReport>(), 0);
            foreach (var report in Ended)
            {
                bytes += report.Bytes;
                if (bytes > maxBytes && batch.Count > 0)
                {
                    break;
                }

                batch.Add(report);
            }

            return batch;
        }
    }
}
