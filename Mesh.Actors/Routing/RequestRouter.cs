using System.Diagnostics;
using System.Globalization;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>
/// Brings each request of this node's callers to exactly one outcome: chooses a node, sends the request, and decides what follows
/// when an attempt fails. Thread-safe.
/// </summary>
internal sealed class RequestRouter : IReplySink, IRequestSender
{
    /// <summary>
    /// The least default deadline for durable services: longer than the keys of a node that was killed wait for their next owner.
    /// </summary>
    private static readonly TimeSpan DurableDeadline = TimeSpan.FromSeconds(20);

    private static readonly ServiceCalls Uncounted = new("");

    private readonly RequestLimits _limits;
    private readonly string _node;
    private readonly TimeProvider _clock;
    private readonly RequestTable _requests;
    private readonly WaitingRequests _waiting = new();
    private readonly Dispatcher _dispatcher;
    private readonly Delivery _delivery;
    private readonly Hedging _hedging;
    private readonly RequestSweeps _sweeps;
    private TaskCompletionSource _routesChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _turn;
    private long _named;

    /// <param name="node">This node's name.</param>
    /// <param name="limits">Deadlines, sizes and retries.</param>
    /// <param name="decisions">How many routing decisions are remembered.</param>
    /// <param name="clock">For deadlines and backoff.</param>
    /// <param name="random">Adds jitter to backoff; used by this router only.</param>
    public RequestRouter(string node, RequestLimits limits, int decisions, TimeProvider clock, Random random)
    {
        (_node, _limits, _clock) = (node, limits, clock);
        Start = new StartGate(limits, clock);
        _requests = new RequestTable(limits.MaxInFlight, RequestSweeps.EndCancelled, Traffic = new CallTraffic(clock));
        Decisions = new DecisionLog(decisions);
        _dispatcher = new Dispatcher(clock, _waiting, Decisions);
        _delivery = new Delivery(limits.Retry, clock, _dispatcher, _waiting, random) { GetDoubt = () => GetDoubt() };
        _hedging = new Hedging(clock, _delivery.Budgets, (call, cancellation) => Send(call, clock.Monotonic(), known: null, cancellation));
        _sweeps = new RequestSweeps(_requests, _waiting, _dispatcher, _delivery, clock);
        Origin = node;
    }

    /// <inheritdoc cref="Delivery.GetDoubt"/>
    public Func<int> GetDoubt { get; init; } = static () => 1;

    /// <summary>The latest routing decisions.</summary>
    public DecisionLog Decisions { get; }

    /// <summary>Counts the requests and their outcomes.</summary>
    public CallTraffic Traffic { get; }

    /// <summary>The retry budgets of all services.</summary>
    public RetryBudgets Budgets => _delivery.Budgets;

    /// <summary>Notified of each request, so that timers run at full pace.</summary>
    public BusyState Busy { get; init; } = new();

    /// <summary>The prefix of the request ids that this node creates; unique to this incarnation of it.</summary>
    public string Origin { get; set; }

    /// <summary>While a test resets the node, returns whether the requests of a service are rejected. Otherwise null.</summary>
    public Func<string, bool>? IsSuspended
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Open when this node can send requests, or has stopped.</summary>
    public StartGate Start { get; }

    /// <summary>The current routes.</summary>
    public RouteTable Routes
    {
        get => _dispatcher.Routes;
        set
        {
            foreach (var service in value.Services.Values)
            {
                service.Calls = Traffic.Of(service.Service.Name);
            }

            _dispatcher.Routes = value;
            if (value.IsInCluster)
            {
                Start.Open();
            }

            WakeWaiting();
            SignalRoutesChanged();
        }
    }

    /// <summary>Completes when <see cref="Routes"/> changes, or when the node exits.</summary>
    public Task RoutesChanged => Volatile.Read(ref _routesChanged).Task;

    /// <summary>Requests that wait for an owner, or for the end of a backoff.</summary>
    public int Waiting => _waiting.InFlight;

    /// <summary>The most requests that may be in flight.</summary>
    public int MaxInFlight => _limits.MaxInFlight;

    /// <summary>The requests in flight.</summary>
    public int InFlight => _requests.Count;

    /// <inheritdoc cref="MeshClient.SendAsync"/>
    /// <param name="service">The service's name.</param>
    /// <param name="key">The key, or null.</param>
    /// <param name="payload">The bytes to send.</param>
    /// <param name="options">Optional settings of the request.</param>
    /// <param name="cancellation">Ends the request.</param>
    /// <param name="holdsCaller">Whether a handler on this node may start on the calling thread. That saves a thread switch, but a handler
    /// that blocks then blocks the caller.</param>
    /// <param name="trace">The trace that the request belongs to; null for that of the current activity.</param>
    /// <param name="chain">The calls of keyed actors that wait for it; null for none.</param>
    public ValueTask<RequestResult> SendAsync(
        string service,
        string? key,
        ReadOnlyMemory<byte> payload,
        RequestOptions options,
        CancellationToken cancellation,
        bool holdsCaller = true,
        ActivityContext? trace = null,
        CallChain? chain = null)
    {
        var table = Routes;
        table.Services.TryGetValue(service, out var routes);
        var deadline = options.Deadline ?? DefaultDeadlineOf(routes, options);
        if (Admission.FaultOf(service, routes, key, payload.Length, deadline, options.RequestId, _limits) is { } refused)
        {
            return Refused(
                routes,
                refused.Reason != Reason.UnknownService ? refused
                : !table.IsInCluster ? NotSent(RequestResults.NotInCluster, MayRepeat(options))
                : table.MaySoonOffer(service) ? NotSent(RequestResults.NotOfferedNow(service), MayRepeat(options))
                : refused);
        }

        if (IsSuspended?.Invoke(service) == true)
        {
            return Refused(routes, RequestResults.Resetting);
        }

        var earlierId = options.Attempts?.Id;
        if ((options.RequestId ?? earlierId) is { } id && _delivery.Losses.IsPoisonous(service, id))
        {
            return Refused(routes, NotSent(RequestResults.Poisonous(id), mayHaveRun: earlierId is not null));
        }

        var isIdempotent = options.Idempotent ?? (routes!.IsDurable || routes.Definition.Idempotent);
        if (options.RequiresIdempotence && !isIdempotent)
        {
            return Refused(routes, RequestResults.NotRepeatable(service));
        }

        // Only durable services recognize a repeated call on every node, and forget the calls that failed.
        var caller = options.RequestId is null && !options.IsReadOnly && routes!.IsDurable ? options.Caller : null;
        var requestId = earlierId ?? caller?.NextId(service, key, payload.Span) ?? options.RequestId;
        if (options is { Attempts: { } attempts, Idempotent: not false } && routes!.KeepsState)
        {
            requestId = attempts.Begin(requestId ?? NewRequestId());
        }

        var now = _clock.Monotonic();
        var call = new Call(
            service,
            key,
            key is null ? (ulong)Interlocked.Increment(ref _turn) : Ring.PositionOf(key),
            payload,
            now + deadline,
            isIdempotent,
            routes!.IsStrictFor(key),
            requestId,
            holdsCaller,
            Calls: options.IsSystemRequest ? Uncounted : routes.Calls,
            IsPart: options.IsSystemRequest,
            Trace: TraceOf(service, trace),
            Metadata: RequestMetadata.Create(
                chain, options.Context, options.IsExternal, !options.IsSystemRequest && BackgroundFlow.IsCurrent, options.NeedsAccessRule),
            IsReadOnly: options.IsReadOnly,
            MayHaveRun: (earlierId is not null && !options.Attempts!.WereAllRejected) || caller is { MayHaveRun: true },
            IsRepeated: earlierId is not null,
            PinnedTo: options.IsForOwner ? routes.FindMailboxOwner(key!) : options.PinnedTo,
            Route: options.Route);
        return Hedging.Covers(routes, call) ? new(SendHedgedAsync(call, routes, now, cancellation)) : Send(call, now, routes, cancellation);
    }

    /// <summary>Sends the request of an actor. No handler runs on the calling thread, so a handler that blocks cannot delay that thread.</summary>
    public ValueTask<RequestResult> SendForActorAsync(MeshRequest request, in RequestOptions options) =>
        SendAsync(request.Service, request.Key, request.Payload, options, default, holdsCaller: false, request.Trace ?? request.Current, request.Chain);

    /// <summary>Whether a request passes the checks that precede every send.</summary>
    public bool IsValid(MeshRequest request) => Admission.FaultOf(
        request.Service,
        Routes.Services.GetValueOrDefault(request.Service),
        request.Key,
        request.Payload.Length,
        request.Options.Deadline ?? _limits.DefaultDeadline,
        request.Options.RequestId,
        _limits) is null;

    /// <summary>Counts a request that has ended before it was sent, and returns its result.</summary>
    public RequestResult Refuse(string service, in RequestResult result)
    {
        (Routes.Services.GetValueOrDefault(service)?.Calls ?? Traffic.Other).Refuse(result.Outcome, result.Reason);
        return result;
    }

    /// <summary>Records that the node has exited, so that later requests fail at once.</summary>
    public void MarkExited(string description)
    {
        Start.MarkExited(description);
        SignalRoutesChanged();
    }

    /// <summary>Completes <see cref="RoutesChanged"/>.</summary>
    public void SignalRoutesChanged() =>
        Interlocked.Exchange(ref _routesChanged, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <summary>Fails a request because this node has exited.</summary>
    public ValueTask<RequestResult> RefuseAfterExit(string service, in RequestOptions options, string description) => Refused(
        Routes.Services.GetValueOrDefault(service), NotSent(RequestResults.NotInCluster with { Detail = description }, MayRepeat(options)));

    /// <summary>Explains where a request would be sent now. A position replaces that of the key.</summary>
    public RouteExplanation? Explain(string service, string? key, ulong? position = null) =>
        Routes.Services.TryGetValue(service, out var routes) && routes.Peers.Length > 0
            ? RouteExplainer.Of(routes, key, position ?? (key is null ? (ulong)Volatile.Read(ref _turn) + 1 : Ring.PositionOf(key)))
            : null;

    /// <summary>Takes the reply to an attempt; dropped if nobody waits for it any more.</summary>
    public void Reply(ulong id, in AttemptReply answer) => Reply(id, answer, ended: null);

    /// <inheritdoc/>
    public void ReplyAtEnd(ulong id, in AttemptReply answer) => Reply(id, answer, ended: null, resumesInline: true);

    /// <inheritdoc/>
    public void Reply(ulong id, in AttemptReply answer, ReplyBatch? ended) => Reply(id, answer, ended, resumesInline: false);

    private void Reply(ulong id, in AttemptReply answer, ReplyBatch? ended, bool resumesInline)
    {
        if (!_requests.TryClaim(id, out var request))
        {
            return;
        }

        if (request.Route is not null && answer.MethodTime > TimeSpan.Zero && answer.MethodTime < request.HalfOfAttempt)
        {
            request.EnsureRetryState().HasWaited = true;
        }

        // A handler whose token is cancelled at the deadline often declines or fails for that reason, and that answer may overtake the
        // sweep. The caller must hear the same, whichever is first.
        if (answer.Outcome is Outcome.Refused or Outcome.HandlerFailed && _clock.Monotonic() is var now && request.Deadline <= now)
        {
            RequestSweeps.EndAtDeadline(request, now);
            return;
        }

        request.Trace?.EndAttempt(answer);
        request.EndAttempt(
            LoadOutcomes.Of(answer), request.Load is { NeedsTime: true } ? _clock.Monotonic() : default);
        _delivery.Answered(request, answer, ended, resumesInline);
    }

    /// <inheritdoc cref="RequestSweeps.OnConnectionLost"/>
    public void OnConnectionLost(IPeer link, long taken, string cause) => _sweeps.OnConnectionLost(link, taken, cause);

    /// <inheritdoc cref="RequestSweeps.RerouteFrom"/>
    public void RerouteFrom(ICandidate suspect) => _sweeps.RerouteFrom(suspect);

    /// <inheritdoc cref="RequestSweeps.WakeWaiting"/>
    public void WakeWaiting() => _sweeps.WakeWaiting();

    /// <inheritdoc cref="RequestSweeps.EndOverdue"/>
    public void EndOverdue() => _sweeps.EndOverdue();

    /// <inheritdoc cref="RequestSweeps.CancelWaiting"/>
    public IReadOnlyList<string> CancelWaiting(Func<string, bool> includesService) => _sweeps.CancelWaiting(includesService);

    /// <inheritdoc cref="RequestSweeps.GiveUpWaiting"/>
    public void GiveUpWaiting() => _sweeps.GiveUpWaiting();

    /// <summary>Stops sending, and ends all requests in flight.</summary>
    public void Stop()
    {
        _dispatcher.Routes = RouteTable.Empty; // without waking the waiting requests, which end now
        Start.Open();
        _sweeps.EndAll();
    }

    /// <summary>Whether the service that makes a call may have made it before, in an earlier run of its own request.</summary>
    private static bool MayRepeat(in RequestOptions options) => options is { RequestId: null, IsReadOnly: false, Caller.MayHaveRun: true };

    /// <summary>The result of a call that can't be sent now. Its caller must not hear "did not run" if it may have, the first time.</summary>
    private static RequestResult NotSent(RequestResult refusal, bool mayHaveRun) =>
        mayHaveRun ? refusal with { Outcome = Outcome.Unknown } : refusal;

    /// <summary>Sends a valid request.</summary>
    private ValueTask<RequestResult> Send(in Call call, TimeSpan now, ServiceRoutes? known, CancellationToken cancellation)
    {
        if (_requests.Rent() is not { } request)
        {
            var refusal = NotSent(RequestResults.TooManyInFlight(_limits.MaxInFlight), call.MayHaveRun);
            if (!call.IsPart)
            {
                call.Trace?.End(refusal);
                (call.Calls ?? Traffic.Other).Refuse(refusal.Outcome, refusal.Reason);
            }

            return ValueTask.FromResult(refusal);
        }

        Busy.Begin();
        request.Begin(call);
        request.RequestId ??= call is { IsStrict: true, Idempotent: true, IsReadOnly: false } ? NewRequestId() : null;
        if (call.IsPart && call.Trace is { } whole)
        {
            request.Trace = new RequestTrace(whole.Span, call.Service, _node, isPart: true);
        }

        request.Start(call.HoldsCaller, now, cancellation);
        var token = request.Version;
        _dispatcher.Dispatch(request, now, known);
        request.Started();
        return new ValueTask<RequestResult>(request, token);
    }

    /// <summary>
    /// The node of the first attempt is a guess, so both attempts may reach the same node; the shared request id makes it run them once.
    /// </summary>
    private async Task<RequestResult> SendHedgedAsync(
        Call call, ServiceRoutes routes, TimeSpan now, CancellationToken cancellation)
    {
        var isMeasured = Traffic.IsMeasured(now);
        var part = call with { RequestId = call.RequestId ?? NewRequestId(), IsPart = true };
        var result = await _hedging.SendAsync(part, NodeOf(call, routes), cancellation).ConfigureAwait(false);
        call.Trace?.End(result);
        call.Calls!.End(result.Outcome, result.Reason, attempts: 0); // counted for each of the two attempts
        if (isMeasured)
        {
            Traffic.Measure(now, call.Service, result.Outcome);
        }

        return result;
    }

    private TimeSpan DefaultDeadlineOf(ServiceRoutes? routes, in RequestOptions options)
    {
        var deadline = routes is { IsDurable: true } && _limits.DefaultDeadline < DurableDeadline
            ? DurableDeadline < _limits.MaxDeadline ? DurableDeadline : _limits.MaxDeadline
            : _limits.DefaultDeadline;
        return options.CallersTimeLeft < deadline ? options.CallersTimeLeft.Value : deadline;
    }

    private ValueTask<RequestResult> Refused(ServiceRoutes? routes, RequestResult why)
    {
        (routes?.Calls ?? Traffic.Other).Refuse(why.Outcome, why.Reason);
        return ValueTask.FromResult(why);
    }

    private static string? NodeOf(in Call call, ServiceRoutes routes) =>
        routes.Choose(call.Key, call.Position, []) is { Member: >= 0 } route ? routes.Peers[route.Member].Name : null;

    private RequestTrace? TraceOf(string service, ActivityContext? given) =>
        Spans.OfRequest(service, _node, given) is { } span ? new RequestTrace(span, service, _node) : null;

    private string NewRequestId() =>
        string.Create(CultureInfo.InvariantCulture, $"{Origin} {Interlocked.Increment(ref _named)}");
}
