using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>
/// Carries out what <see cref="RetryPolicy"/> decides when an attempt has ended. Thread-safe, but only the owner of a request may
/// call it for that request.
/// </summary>
internal sealed class Delivery(
    RetryOptions options, TimeProvider clock, Dispatcher dispatcher, WaitingRequests waiting, Random random)
{
    /// <summary>With the default backoff, a request for a moving key is still sent once a second.</summary>
    private const int MaxWaitFactor = 4;

    private readonly Lock _gate = new(); // a Random is not thread-safe

    /// <summary>Returns the factor by which a starved replica extends its waits. Hundreds of waiting requests would keep both nodes busy.</summary>
    public Func<int> GetDoubt { get; init; } = static () => 1;

    public RetryBudgets Budgets { get; } = new(options);

    /// <summary>Requests with an id whose connections were lost while they ran.</summary>
    public PoisonRequestTracker Losses { get; } = new(clock);

    /// <summary>Handles a node's answer to an attempt.</summary>
    /// <param name="request">The request.</param>
    /// <param name="answer">The node's answer.</param>
    /// <param name="ended">The batch that completes the request if it ends well; null to complete it at once.</param>
    /// <param name="resumesInline">Whether the caller of a request that ends well may resume on this thread.</param>
    public void Answered(PendingRequest request, in AttemptReply answer, ReplyBatch? ended = null, bool resumesInline = false)
    {
        if (answer.Outcome is Outcome.Replied or Outcome.Refused)
        {
            request.Complete(RequestResults.Answered(request, answer), ended, resumesInline); // the usual case
            return;
        }

        if (request.ReadsRow && answer.Reason == Reason.Moved)
        {
            request.Attempts--; // no method has run, and the caller need not wait for a change of the ring
            dispatcher.Dispatch(request);
            return;
        }

        var retryState = request.EnsureRetryState();
        retryState.LastReason = answer.Reason;
        var end = Describe(request, AttemptOutcome.Answered, answer);
        var next = RetryPolicy.Judge(end, options);
        if (next == NextStep.End || (next == NextStep.Retry && !TryRetry(request, retryState)))
        {
            request.Complete(RequestResults.Answered(request, answer));
            return;
        }

        if (answer.Outcome == Outcome.HandlerFailed)
        {
            retryState.Failure = new FailedAttempt(request.Peer!.Name, answer);
        }

        Continue(request, next, end.MayHaveRun, EnumNames.Of(answer.Reason));
    }

    /// <summary>Handles the loss of the attempt's connection.</summary>
    /// <param name="request">The request.</param>
    /// <param name="sent">Whether the request was handed to that connection.</param>
    /// <param name="cause">The cause, for the caller.</param>
    public void ConnectionLost(PendingRequest request, bool sent, string cause)
    {
        if (sent)
        {
            request.EnsureRetryState().AddLost(request.Peer!);
            NoteLosses(request, request.Retry!);
        }

        var end = Describe(request, sent ? AttemptOutcome.ConnectionLost : AttemptOutcome.NeverSent, default);
        var next = RetryPolicy.Judge(end, options);
        if (next == NextStep.End)
        {
            request.Complete(RequestResults.ConnectionLost(request, cause));
        }
        else
        {
            Continue(request, next, end.MayHaveRun, sent ? "connection-lost" : "not-sent");
        }
    }

    /// <summary>Sends the request elsewhere, because its node has become suspect and another one is healthy.</summary>
    public void LeftSuspect(PendingRequest request)
    {
        request.EnsureRetryState().AddAbandoned(request.Peer!);
        Continue(request, NextStep.Reroute, mayHaveRun: true, "suspect");
    }

    private AttemptEnd Describe(PendingRequest request, AttemptOutcome outcome, in AttemptReply answer)
    {
        dispatcher.Routes.Services.TryGetValue(request.Service, out var routes);
        return new AttemptEnd(
            outcome,
            answer.Outcome,
            answer.Reason,
            request.Idempotent,
            request.IsStrict,
            routes?.KeepsState ?? false,
            routes is not null && request.Spills(routes) && !answer.IsRetryLater,
            LossesOf(request),
            request.Retry?.Retries ?? 0);
    }

    private void NoteLosses(PendingRequest request, RetryState retryState)
    {
        if (request.RequestId is { } id)
        {
            foreach (var peer in retryState.Lost)
            {
                Losses.RecordLoss(request.Service, id, peer);
            }
        }
    }

    /// <summary>
    /// The losses of this request and of all others with its id: the caller may have retried, or hedging may have.
    /// </summary>
    private int LossesOf(PendingRequest request)
    {
        var own = (request.Retry?.Losses ?? 0) + (request.Route?.Losses ?? 0);
        return request.RequestId is { } id && Losses.IsPoisonous(request.Service, id) ? Math.Max(own, RetryPolicy.MaxLosses) : own;
    }

    /// <summary>Whether there is a node, time and budget for a retry, which then counts in the budget.</summary>
    private bool TryRetry(PendingRequest request, RetryState retryState)
    {
        if (!dispatcher.CanGoElsewhere(request))
        {
            return false; // a pause would only delay the same answer
        }

        retryState.NotBefore = NextAttemptAt(retryState.Retries + 1);
        if (retryState.NotBefore >= request.Deadline)
        {
            return false;
        }

        if (retryState.Budget is null)
        {
            var budget = Budgets.Of(request.Service);
            retryState.Budget = budget.TryTake() ? budget : null;
        }

        if (retryState.Budget is null)
        {
            request.Calls.Deny();
        }

        return retryState.Budget is not null;
    }

    private void Continue(PendingRequest request, NextStep next, bool mayHaveRun, string why)
    {
        request.Calls.CountFollowUp(
            next switch { NextStep.Reroute => FollowUp.Reroute, NextStep.Retry => FollowUp.Retry, _ => FollowUp.Wait }, why);
        request.MayHaveRun |= mayHaveRun;
        request.Trace?.AddFollowUp(EnumNames.Of(next), why);
        if (!request.IsStrict && next != NextStep.Wait)
        {
            request.AddTried(request.Peer!.Name);
        }

        switch (next)
        {
            case NextStep.Reroute:
                dispatcher.Dispatch(request);
                break;
            case NextStep.Retry:
                request.Retry!.Retries++;
                waiting.Enter(request, request.Retry.NotBefore, wakesOnRouteChange: false);
                break;
            case NextStep.Wait when mayHaveRun && ++request.EnsureRetryState().DiscardedRuns > 1:
                var now = clock.Monotonic();
                var pause = RetryPolicy.PauseAfterDiscard(request.Retry!.DiscardedRuns, Draw(), request.Deadline - now, options);
                waiting.Enter(request, now + pause, wakesOnRouteChange: false);
                break;
            default:
                var hasTime = request.Deadline - clock.Monotonic() > 2 * MaxWaitFactor * options.MaxBackoff;
                var notBefore = NextAttemptAt(++request.EnsureRetryState().Waits, hasTime ? Math.Min(GetDoubt(), MaxWaitFactor) : 1);
                waiting.Enter(request, notBefore, wakesOnRouteChange: true);
                break;
        }
    }

    private TimeSpan NextAttemptAt(int nth, int factor = 1) => clock.Monotonic() + (factor * RetryPolicy.Pause(nth, Draw(), options));

    private double Draw()
    {
        lock (_gate)
        {
            return random.NextDouble();
        }
    }
}
