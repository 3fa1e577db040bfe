using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>Counts and logs the calls of a service that the <see cref="OverloadRule"/> or <c>max-queue-wait</c> rejects. Thread-safe.</summary>
internal sealed class ShedCalls(string service, TimeSpan retryAfter)
{
    private readonly AttemptReply _answer = AttemptReply.Overloaded(
        $"service '{service}' is overloaded on this node: its queue cannot meet the deadlines of its requests. The request did not run. "
        + "Retry later.",
        retryAfter);

    private readonly AttemptReply _answerAfterWait = AttemptReply.Overloaded(
        $"service '{service}' is overloaded on this node: the request has waited too long behind other calls (max-queue-wait). The request "
        + "did not run. Retry later.",
        retryAfter);

    private long _count;

    public long Count => Volatile.Read(ref _count);

    /// <summary>Records a rejection, and returns the answer for the caller.</summary>
    public AttemptReply Reject(in IncomingRequest request, ThrottledLog log)
    {
        Interlocked.Increment(ref _count);
        log.Of(service).QueueOverloaded(service, request.Key);
        return _answer;
    }

    /// <summary>Like <see cref="Reject"/>, for a call that has waited for <c>max-queue-wait</c>.</summary>
    /// <param name="request">The call.</param>
    /// <param name="limit">The limit that the call has reached.</param>
    /// <param name="threadWait">The part of the wait that was for a thread.</param>
    /// <param name="log">The node's log.</param>
    public AttemptReply RejectAfterWait(in IncomingRequest request, QueueWaitLimit limit, TimeSpan threadWait, ThrottledLog log)
    {
        Interlocked.Increment(ref _count);
        if (threadWait > limit.Max / 2)
        {
            log.Of(service).ThreadWaitExceeded(service, Quantity.Show(limit.Max));
        }
        else
        {
            log.Of(service).QueueWaitExceeded(service, request.Key, Quantity.Show(limit.Max));
        }

        return _answerAfterWait;
    }
}
