using Mesh.FailureDetection;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>Scans all requests in flight after an event that affects many of them, and periodically. Thread-safe.</summary>
/// <param name="requests">The requests.</param>
/// <param name="waiting">Holds the requests that are at no node.</param>
/// <param name="dispatcher">Chooses a node, and sends.</param>
/// <param name="delivery">Decides what follows when an attempt has ended.</param>
/// <param name="clock">For deadlines and backoff.</param>
internal sealed class RequestSweeps(
    RequestTable requests, WaitingRequests waiting, Dispatcher dispatcher, Delivery delivery, TimeProvider clock)
{
    private static readonly TimeSpan MinTimeForLateAnswer = TimeSpan.FromSeconds(3);

    private int _scanning; // 1 while a thread scans for overdue requests
    private volatile bool _isWaitingInVain;

    /// <summary>
    /// Handles the requests that were in flight on a lost connection. A request that was certainly not sent, or that may run twice, goes
    /// to the next node; any other may have run, and ends.
    /// </summary>
    public void OnConnectionLost(IPeer link, long taken, string cause) =>
        requests.ForEachInFlight((Delivery: delivery, link, taken, cause), static (request, generation, lost) =>
        {
            if (request.Peer != lost.link || !request.TryClaim(generation))
            {
                return;
            }

            request.Trace?.EndAttempt("connection-lost");
            request.EndAttempt(LoadOutcome.Withdrawn);
            lost.Delivery.ConnectionLost(request, sent: request.OutboxEnd <= lost.taken, lost.cause);
        });

    /// <summary>Moves the idempotent requests that a suspect has not answered to the next node, if there is one.</summary>
    /// <remarks>The requests of a key that the suspect holds stay there, because one of them has begun.</remarks>
    public void RerouteFrom(ICandidate suspect) =>
        requests.ForEachInFlight(
            (Sweeps: this, suspect), static (request, generation, state) => state.Sweeps.Reroute(request, generation, state.suspect));

    /// <summary>Chooses a route again for the requests that wait for an owner, or for a change of membership.</summary>
    public void WakeWaiting()
    {
        if (waiting.InFlight > 0)
        {
            requests.ForEachInFlight(this, static (request, generation, sweeps) =>
            {
                if (sweeps.IsWaiting(request) && request.Retry is { WakesOnRouteChange: true })
                {
                    sweeps.SendWaiting(request, generation);
                }
            });
        }
    }

    /// <summary>
    /// Ends requests that are past their deadline or cancelled, and sends those whose backoff is over. Called every few milliseconds.
    /// </summary>
    public void EndOverdue()
    {
        if (Interlocked.Exchange(ref _scanning, 1) != 0)
        {
            return; // the previous call has not finished
        }

        requests.ForEachInFlight(
            (Sweeps: this, Now: clock.Monotonic()),
            static (request, generation, state) => state.Sweeps.Check(request, generation, state.Now));
        delivery.Budgets.Publish();
        Volatile.Write(ref _scanning, 0);
    }

    /// <summary>
    /// From now on each scan ends the requests that wait here: this node is out of its cluster for good, and learns of no other owner. Those
    /// of a key's own method wait on until it is cancelled: it would fail by them, and a stored message would be blamed for that.
    /// </summary>
    public void GiveUpWaiting() => _isWaitingInVain = true;

    /// <summary>Cancels the requests that wait for an owner or a retry. Returns the services of the requests that are at a node.</summary>
    public IReadOnlyList<string> CancelWaiting(Func<string, bool> includesService)
    {
        var remaining = new List<string>();
        requests.ForEachInFlight(remaining, (request, generation, services) =>
        {
            if (!includesService(request.Service))
            {
                return;
            }

            if (IsWaiting(request) && request.TryClaim(generation))
            {
                EndCancelled(request);
            }
            else
            {
                services.Add(request.Service);
            }
        });
        return remaining;
    }

    /// <summary>Ends all of them, because this node stops.</summary>
    public void EndAll() =>
        requests.ForEachInFlight(this, static (request, generation, _) =>
        {
            if (request.TryClaim(generation))
            {
                request.Trace?.EndAttempt("cancelled");
                request.EndAttempt(LoadOutcome.Withdrawn);
                request.Complete(RequestResults.Stopped(request));
            }
        });

    /// <summary>Ends a request that its caller has cancelled, and that was just claimed.</summary>
    public static void EndCancelled(PendingRequest request)
    {
        Abandon(request, "cancelled", LoadOutcome.Withdrawn);
        request.Complete(RequestResults.Cancelled(request));
    }

    /// <summary>Ends a request whose deadline has passed, and that was just claimed.</summary>
    public static void EndAtDeadline(PendingRequest request, TimeSpan now)
    {
        request.Trace?.EndAttempt("deadline-exceeded");
        request.EndAttempt(LoadOutcome.Failed, now);
        request.Complete(RequestResults.DeadlineExceeded(request));
    }

    private bool IsWaiting(PendingRequest request) => request.Peer == waiting;

    /// <summary>
    /// A route waits beyond the deadline for the owner, whose answer says whether the method, the store or a queue took the time. A method
    /// that is still running after this wait has had half of the deadline, however late it began.
    /// </summary>
    private TimeSpan GetTimeForLateAnswer(PendingRequest request) => request.Route is null || IsWaiting(request)
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Max(MinTimeForLateAnswer.Ticks, request.HalfOfAttempt.Ticks));

    private void Reroute(PendingRequest request, long generation, ICandidate suspect)
    {
        if (request.Peer == suspect
            && RetryPolicy.MayLeaveSuspect(request.Idempotent, request.Retry?.Losses ?? 0)
            && dispatcher.HasBetterThan(suspect, request) // first, because the status that offers a stand-in also lists the held keys
            && !(request.IsStrict && suspect is IPeer peer && peer.Status.Holds(request.Service, request.Position))
            && request.TryClaim(generation))
        {
            Abandon(request, "suspect", LoadOutcome.Withdrawn);
            delivery.LeftSuspect(request);
        }
    }

    private void Check(PendingRequest request, long generation, TimeSpan now)
    {
        delivery.Budgets.Count(request.Service);
        if (request.Deadline + GetTimeForLateAnswer(request) <= now)
        {
            if (request.TryClaim(generation))
            {
                request.Peer!.Cancel(request.ClaimedWireId);
                EndAtDeadline(request, now);
            }
        }
        else if (request.Cancellation.IsCancellationRequested)
        {
            if (request.TryClaim(generation))
            {
                EndCancelled(request);
            }
        }
        else if (_isWaitingInVain && IsWaiting(request) && request.Metadata?.Chain is null)
        {
            if (request.TryClaim(generation))
            {
                Abandon(request, "cancelled", LoadOutcome.Withdrawn);
                request.Complete(RequestResults.Removed(request));
            }
        }
        else if (IsWaiting(request) && request.Retry is { } retryState && retryState.NotBefore <= now)
        {
            SendWaiting(request, generation);
        }
    }

    private void SendWaiting(PendingRequest request, long generation)
    {
        var wasOnlyRefused = request is { Retry.Waits: > 0, MayHaveRun: false };
        if (RetryPolicy.IsWorthSending(request.Deadline - clock.Monotonic(), wasOnlyRefused) && request.TryClaim(generation))
        {
            waiting.AttemptEnded();
            dispatcher.Dispatch(request);
        }
    }

    /// <summary>Gives up the attempt that was just claimed, and cancels it at its node.</summary>
    private static void Abandon(PendingRequest request, string why, LoadOutcome end)
    {
        request.Trace?.EndAttempt(why);
        request.Peer!.Cancel(request.ClaimedWireId);
        request.EndAttempt(end);
    }
}
