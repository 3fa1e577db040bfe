using Mesh.Contracts;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>Counts and logs the calls of a service that the <see cref="OverloadRule"/> rejects. Thread-safe.</summary>
internal sealed class ShedCalls(string service, TimeSpan retryAfter)
{
    private readonly AttemptReply _answer = AttemptReply.Overloaded(
        $"service '{service}' is overloaded on this node: its queue cannot meet the deadlines of its requests. The request did not run. "
        + "Retry later.",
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
}
