using System.Threading.Tasks.Sources;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>
/// A request of one of this node's callers, from its start to its outcome, with the value-task source that the caller awaits. Pooled:
/// reading the result returns it to its <see cref="RequestTable"/>.
/// </summary>
internal sealed class PendingRequest(RequestTable table, int index)
    : InFlightRequest(index), IValueTaskSource<RequestResult>
{
    private ManualResetValueTaskSourceCore<RequestResult> _source;
    private RequestResult _result;
    private CancellationTokenRegistration _cancellation;
    private TimeSpan? _measuredFrom;
    private IDisposable? _trackedWait;

    /// <summary>In a free slot, the next free slot + 1, or 0. Used by the table only.</summary>
    public uint NextFree { get; set; }

    /// <summary>The counters of its service.</summary>
    public ServiceCalls Calls { get; set; } = table.Traffic.Other;

    /// <summary>The spans of a recorded request; null for most.</summary>
    public RequestTrace? Trace { get; set; }

    /// <summary>Whether it is one of the two attempts of a hedged request, which is counted as a whole.</summary>
    public bool IsPart { get; set; }

    /// <summary>The key's position on the ring.</summary>
    public ulong Position { get; set; }

    public bool Idempotent { get; set; }

    /// <summary>Whether only the key's owner may be asked.</summary>
    public bool IsStrict { get; set; }

    /// <inheritdoc cref="RequestOptions.PinnedTo"/>
    public uint PinnedTo { get; private set; }

    /// <inheritdoc cref="RequestOptions.Route"/>
    public RouteAttempts? Route { get; private set; }

    /// <summary>Whether the request is a read that the key's row could answer, and has not tried that yet.</summary>
    public bool MayReadRow { get; private set; }

    /// <summary>Whether the latest attempt reads the key's row on this node.</summary>
    public bool ReadsRow { get; private set; }

    /// <summary>The attempts so far.</summary>
    public int Attempts { get; set; }

    /// <summary>The nodes that this request is not sent to again, by name.</summary>
    public string[] Tried { get; private set; } = [];

    /// <summary>What is known of failed attempts; null for most requests.</summary>
    public RetryState? Retry { get; private set; }

    /// <summary>The node of the latest attempt, or <see cref="WaitingRequests"/>.</summary>
    public IPeer? Peer { get; set; }

    /// <summary>The load statistics of the latest attempt's node; null if none are kept.</summary>
    public ServiceLoad? Load { get; private set; }

    /// <summary>When the latest attempt was sent, on the table's monotonic clock.</summary>
    public TimeSpan SentAt { get; private set; }

    /// <summary>Half of the time that the latest attempt was given. A route blames a missed deadline on a method that has had this time.</summary>
    public TimeSpan HalfOfAttempt => (Deadline - SentAt) / 2;

    public short Version => _source.Version;

    /// <summary>The caller's token, which ends the request.</summary>
    public CancellationToken Cancellation { get; private set; }

    /// <inheritdoc/>
    public override TraceParent? AttemptTrace => Trace?.Attempt;

    /// <summary>Adds a node that is not tried again. Replaces the list, because other threads may read it.</summary>
    public void AddTried(string node) => Tried = [.. Tried, node];

    /// <summary>Whether another node may take it when one is overloaded.</summary>
    public bool Spills(ServiceRoutes routes) => PinnedTo == NodeTag.None && routes.Spills(Key);

    /// <summary>Returns the retry state, which is created on first use.</summary>
    public RetryState EnsureRetryState() => Retry ??= new RetryState();

    /// <summary>Takes over a caller's request.</summary>
    public void Begin(in Call call)
    {
        Service = call.Service;
        Key = call.Key;
        Position = call.Position;
        Payload = call.Payload;
        Deadline = call.Deadline;
        Idempotent = call.Idempotent;
        IsStrict = call.IsStrict;
        PinnedTo = call.PinnedTo;
        Route = call.Route;
        MayReadRow = call.MayReadRow;
        ReadsRow = false;
        RequestId = call.RequestId;
        MayHaveRun = call.MayHaveRun;
        IsRepeated = call.IsRepeated;
        Calls = call.Calls ?? table.Traffic.Other;
        IsPart = call.IsPart;
        Trace = call.Trace;
        Metadata = call.Metadata;
        Tried = call.Avoid is { } avoided ? [avoided] : [];
    }

    /// <summary>Records that an attempt is about to be sent.</summary>
    public void BeginAttempt(ServiceLoad? load, TimeSpan now, bool readsRow = false)
    {
        ReadsRow = readsRow;
        MayReadRow &= !readsRow;
        Load = load;
        SentAt = now;
        load?.Sent();
    }

    /// <summary>Undoes <see cref="BeginAttempt"/> for an attempt that could not be sent.</summary>
    /// <param name="why">Why not.</param>
    public void WithdrawAttempt(SendResult why)
    {
        Trace?.DiscardAttempt(EnumNames.Of(why));
        Load?.Ended(LoadOutcome.Withdrawn, TimeSpan.Zero);
        Load = null;
    }

    /// <summary>Ends the latest attempt. Only for the request's owner.</summary>
    /// <param name="end">How the attempt ended.</param>
    /// <param name="now">The monotonic time; zero if no duration is needed.</param>
    public void EndAttempt(LoadOutcome end, TimeSpan now = default)
    {
        Peer!.AttemptEnded();
        Load?.Ended(end, now - SentAt);
        Load = null;
    }

    /// <summary>Starts the request.</summary>
    /// <param name="holdsCaller">See <see cref="InFlightRequest.IsOnCallersThread"/>.</param>
    /// <param name="now">The time on the table's monotonic clock.</param>
    /// <param name="cancellation">See <see cref="Cancellation"/>.</param>
    public void Start(bool holdsCaller, TimeSpan now, CancellationToken cancellation)
    {
        _measuredFrom = !IsPart && table.Traffic.IsMeasured(now) ? now : null;
        _trackedWait = WorkTracker.Current?.BeginRequest();
        HoldCaller(holdsCaller);
        Cancellation = cancellation;
        if (cancellation.CanBeCanceled)
        {
            _cancellation = cancellation.UnsafeRegister(
                static (request, _) => ((PendingRequest)request!).Cancel(), this);
        }
    }

    /// <summary>Completes the request. Only for its owner.</summary>
    /// <param name="result">The caller's result.</param>
    /// <param name="batch">Resumes the caller together with others; null to resume it on the thread pool.</param>
    /// <param name="resumesInline">Whether the caller may resume on this thread.</param>
    public void Complete(in RequestResult result, ReplyBatch? batch = null, bool resumesInline = false)
    {
        Retry?.Budget?.Release();
        Route?.OnRequestEnded(Retry?.Losses ?? 0, wasDelayed: Attempts > 1 || Retry is { HasWaited: true } || Peer is { IsSuspect: true });
        _trackedWait?.Dispose();
        _trackedWait = null;
        _result = result;
        Count(result);
        Trace?.End(result);
        if (resumesInline || IsOnCallersThread)
        {
            Execute(); // on its own thread the caller is still in SendAsync, and finds the result when it returns
        }
        else if (batch is not null)
        {
            batch.Add(this);
        }
        else
        {
            WorkPool.Queue(this, preferLocal: true);
        }
    }

    /// <inheritdoc/>
    public override void Execute() => _source.SetResult(_result);

    public RequestResult GetResult(short token)
    {
        var result = _source.GetResult(token);
        _cancellation.Dispose(); // waits for a running callback, which must not see the next request
        _cancellation = default;
        Cancellation = default;
        _source.Reset();
        _result = default;
        Payload = default;
        Key = null;
        RequestId = null;
        Trace = null;
        Metadata = null;
        Retry = null;
        Route = null;
        Peer = null;
        Load = null;
        Attempts = 0;
        MayHaveRun = false;
        Tried = [];
        table.Return(this);
        return result;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _source.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    private void Count(in RequestResult result)
    {
        if (IsPart)
        {
            Calls.AddAttempts(Attempts);
            return;
        }

        Calls.End(result.Outcome, result.Reason, Attempts);
        if (_measuredFrom is { } began)
        {
            table.Traffic.Measure(began, Calls.Service, result.Outcome);
        }
    }

    private void Cancel()
    {
        if (IsInFlight(out var generation) && TryClaim(generation))
        {
            table.Cancelled(this);
        } // otherwise it is between two nodes, and the next check of deadlines finds the cancellation
    }
}
