using System.Runtime.CompilerServices;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Runs a handler's requests: up to <c>concurrency</c> at once, with up to <c>queue-limit</c> waiting.</summary>
/// <remarks>
/// A handler that still runs 250 ms after its deadline is abandoned and loses its place to a waiting request, so that a service
/// with hanging handlers keeps serving. At most <c>concurrency</c> abandoned handlers run in addition to the others.
/// </remarks>
internal sealed class HandlerHost(
    ServiceDefinition definition,
    IServiceHandler? handler,
    int maxPayloadBytes,
    TimeProvider clock,
    ILogger log,
    RunningRequests running,
    QueueWaitLimit? waitLimit = null) : ServiceHost(definition, maxPayloadBytes, clock, running, waitLimit), IRequestOwner
{
    private const int Burst = 32;

    private readonly AbandonedHandlers _abandoned = new(definition, log);
    private readonly ThrottledLog _throttledLog = new(log, clock);
    private readonly ConcurrencyLimiter _limiter = new(definition, clock, waitLimit);
    private IServiceHandler? _handler = handler;

    /// <summary>Handles the requests; null until it is created, which is before this node joins a cluster.</summary>
    public IServiceHandler? Handler
    {
        get => Volatile.Read(ref _handler);
        set => Volatile.Write(ref _handler, value);
    }

    /// <summary>Null unless the service is typed, and the node has a store.</summary>
    public StatelessMailboxes? Mailboxes { get; init; }

    public override KeyedHost? Keyed => Mailboxes?.Host;

    public override int Pending => _limiter.Running + _limiter.Waiting + (Keyed?.Pending ?? 0);

    public override int Active => _limiter.Running + (Keyed?.Active ?? 0);

    public override void Accept(in IncomingRequest request)
    {
        if (Handler is null)
        {
            Refuse(request);
            return;
        }

        if (Mailboxes?.Takes(request) == true)
        {
            Mailboxes.Accept(request);
            return;
        }

        Threads?.OnCallArrived();
        switch (_limiter.Admit(request, _abandoned))
        {
            case AdmissionResult.Now when MustWaitForThread(request):
                WaitForThread(new(request, Wait: null));
                break;
            case AdmissionResult.Now when !CanRunHere():
                WorkPool.Queue(
                    static work => work.host.RunWaiting(new(work.request, Wait: null)), (host: this, request), preferLocal: false);
                break;
            case AdmissionResult.Now:
                if (RunsSynchronously(request))
                {
                    RunNext();
                }

                break;
            case AdmissionResult.AsNext:
                RunNext();
                break;
            case AdmissionResult.Never:
                Overload(
                    request,
                    $"service '{Definition.Name}' is overloaded on this node: {Definition.Concurrency} requests are running (concurrency), "
                    + (_abandoned.IsFull
                        ? "and as many abandoned handlers have not returned. Make the handler observe its cancellation token."
                        : $"and {Definition.GetQueueLimit(request.Payload.Length)} are waiting (queue-limit). Retry later."));
                break;
            case AdmissionResult.Elsewhere:
                Refuse(request);
                break;
        }
    }

    public override async Task DrainAsync(CancellationToken cancellation)
    {
        var drained = _limiter.Drain(out var waiting);
        foreach (var request in waiting)
        {
            Refuse(request);
        }

        await Task.WhenAll(drained.WaitAsync(cancellation), Keyed?.DrainAsync(cancellation) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    /// <summary>Answers requests that have waited too long, even if no place becomes free.</summary>
    public override void Sweep(TimeSpan now)
    {
        while (_limiter.TryDequeue(static (first, sweep) => sweep.host.MustLeave(first, sweep.now), (host: this, now), out var left))
        {
            left.Request.Answer(left.Request.WaitedForUntil <= now ? Expired : Shed.RejectInQueue(left.Request, WaitLimit!, _throttledLog));
        }

        _abandoned.LogNew(now, LacksProcessor());
        Threads?.Sweep();
        Keyed?.Sweep(now);
    }

    public bool MayAbandon() => _abandoned.TryCount();

    public void OnAbandoned(in IncomingRequest request, in AttemptReply answer)
    {
        request.Answer(answer);
        RunNext();
    }

    public void OnHung(RunningRequest request) => ReportHungCall(request, _throttledLog);

    public void OnAbandonedEnded() => _abandoned.Uncount();

    /// <summary>
    /// Whether a handler may run on this thread: not where code after an await would continue on the caller's scheduler, and not deep in a
    /// chain of handlers that call each other.
    /// </summary>
    private static bool CanRunHere() =>
        TaskScheduler.Current == TaskScheduler.Default && RuntimeHelpers.TryEnsureSufficientExecutionStack();

    private bool MustLeave(in QueuedRequest queued, TimeSpan now) => queued.Request.WaitedForUntil <= now || IsExcess(queued);

    private bool IsExcess(in QueuedRequest queued) =>
        queued.Wait is { } wait && wait.IsLate(WaitLimit!.Now) && MayShed(queued.Request) && _limiter.Rejects(wait);

    /// <summary>Rejects a late request whose turn has come. The sweep misses such a request if it waits behind one that is exempt.</summary>
    private bool TryReject(in QueuedRequest queued)
    {
        var isExcess = IsExcess(queued);
        if (isExcess)
        {
            queued.Request.Answer(Shed.RejectInQueue(queued.Request, WaitLimit!, _throttledLog));
        }

        return isExcess;
    }

    /// <summary>
    /// Runs the request; false if its handler continues asynchronously, in which case its end starts the next request.
    /// </summary>
    private bool RunsSynchronously(in IncomingRequest request, bool hasWaitedForThread = false)
    {
        if (Begin(request) is not { } begun)
        {
            return true;
        }

        var cancellation = new CancellationTokenSource(); // never reused or disposed: the handler may keep the token
        HandlerSpan? span;
        RunningCall? attemptsCall = null; // ends with the handler, so that work which the handler leaves running enqueues no successor
        AttemptReply answer;
        using (CallersContext.Hide()) // this thread may be the caller's, or have run another request before
        {
            span = HandlerSpan.Of(request, Node);
            if (request.Chain is not null)
            {
                var call = RunningCall.Inherit(request.Chain); // the handler's own requests carry on the calls that wait for this one
                attemptsCall = request.Chain.Attempt is null ? null : call;
            }

            if (request.Metadata is { IsBackground: true })
            {
                BackgroundFlow.Enter();
            }

            if (hasWaitedForThread)
            {
                Threads!.EnterCall();
            }

            try
            {
                var reply = _handler!.HandleAsync(begun, cancellation.Token);
                if (!reply.IsCompleted)
                {
                    _ = FinishAsync(reply, Running.Add(request, cancellation, this), span, attemptsCall);
                    return false;
                }

                answer = AnswerOf(reply.GetAwaiter().GetResult());
            }
            catch (Exception fault)
            {
                answer = LogFailure(fault);
            }
        }

        attemptsCall?.End();
        span?.End(answer);
        RecordEnd(IsUseful(answer, isCanceled: false));
        request.Answer(answer);
        return true;
    }

    private void RecordEnd(bool isAnswered)
    {
        _limiter.OnRunEnded(isAnswered);
        Threads?.OnCallEnded(isAnswered);
    }

    private async Task FinishAsync(ValueTask<Reply> reply, RunningRequest request, HandlerSpan? span, RunningCall? attemptsCall)
    {
        AttemptReply answer;
        try
        {
            answer = AnswerOf(await reply.ConfigureAwait(false));
        }
        catch (Exception fault) when (request.IsCancelled && IsCancellation(fault))
        {
            answer = InterruptedAt(request.Deadline);
        }
        catch (Exception fault)
        {
            answer = LogFailure(fault);
        }

        attemptsCall?.End();
        span?.End(answer);
        RecordEnd(IsUseful(answer, request.IsCancelled));
        if (Running.TryEnd(request))
        {
            request.Request.Answer(answer.WithMethodTime(request.MethodTime));
            RunNext();
            return;
        }

        // It was answered when it was abandoned. Only a retry with the same request id can still use this answer.
        OnAbandonedEnded();
        (request.Request.Sink as SharedRun)?.Reply(request.Request.Id, answer);
    }

    /// <summary>
    /// Passes a free place on to a waiting request. It runs on the thread pool, because this thread belongs to a caller.
    /// </summary>
    private void RunNext()
    {
        if (!_limiter.TryPassOn(out var next))
        {
            return;
        }

        if (MustWaitForThread(next.Request))
        {
            WaitForThread(next);
        }
        else
        {
            WorkPool.Queue(
                static work => work.host.RunWaiting(work.next), (host: this, next), preferLocal: false);
        }
    }

    private void WaitForThread(in QueuedRequest queued) =>
        Threads!.Add(new ThreadWaiter(this, queued), queued.Wait ?? WaitLimit!.BeginWait(queued.Request.WaitedForUntil - Now));

    /// <summary>
    /// Runs waiting requests while they complete synchronously, up to a limit, so that other work in the thread pool gets its
    /// turn.
    /// </summary>
    private void RunWaiting(QueuedRequest request)
    {
        for (var i = 1; TryReject(request) || RunsSynchronously(request.Request); i++)
        {
            if (i == Burst || Threads is { HoldsCalls: true })
            {
                RunNext();
                return;
            }

            if (!_limiter.TryPassOn(out request))
            {
                return;
            }
        }
    }

    /// <summary>Returns the answer to a request whose handler threw.</summary>
    private AttemptReply LogFailure(Exception fault)
    {
        if (!IsRefusal(fault))
        {
            _throttledLog.Of($"{Definition.Name} {fault.GetType()}").HandlerThrew(fault, Definition.Name);
        }

        return AnswerOf(fault);
    }

    private sealed class ThreadWaiter(HandlerHost host, QueuedRequest queued) : IThreadWaiter
    {
        public bool Resume()
        {
            var hasEnded = host.TryReject(queued) || host.RunsSynchronously(queued.Request, hasWaitedForThread: true);
            if (hasEnded)
            {
                host.RunNext();
            }

            return hasEnded;
        }

        public void Reject()
        {
            queued.Request.Answer(host.Shed.RejectWithoutThread(host.WaitLimit!, host._throttledLog));
            host.RunNext();
        }
    }
}
