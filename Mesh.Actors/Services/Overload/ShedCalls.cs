using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>Counts and logs the calls of a service that the <see cref="OverloadRule"/> rejects. Thread-safe.</summary>
internal sealed class ShedCalls(string service, TimeSpan retryAfter)
{
    private readonly AttemptReply _answer = AttemptReply.Overloaded(
        $"service '{service}' is overloaded on this node: its queue keeps growing, and the request has waited too long (max-queue-wait). "
        + "The request did not run. Retry later.",
        retryAfter);

    private long _count;

    public long Count => Volatile.Read(ref _count);

    /// <summary>Records the rejection of a call that waits for its turn, and returns the answer for the caller.</summary>
    public AttemptReply RejectInQueue(in IncomingRequest request, QueueWaitLimit limit, ThrottledLog log)
    {
        Interlocked.Increment(ref _count);
        log.Of(service).QueueWaitExceeded(service, request.Key, Quantity.Show(limit.Max));
        return _answer;
    }

    /// <summary>Records the rejection of a call that waits for a thread, and returns the answer for the caller.</summary>
    public AttemptReply RejectWithoutThread(QueueWaitLimit limit, ThrottledLog log)
    {
        Interlocked.Increment(ref _count);
        log.Of(service).ThreadWaitExceeded(service, Quantity.Show(limit.Max));
        return _answer;
    }
}
