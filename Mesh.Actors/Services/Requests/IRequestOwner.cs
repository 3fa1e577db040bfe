using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>Owns a limited number of places for running requests. Thread-safe.</summary>
internal interface IRequestOwner
{
    /// <summary>Whether one more handler may be abandoned; if so, it is counted.</summary>
    bool MayAbandon();

    /// <summary>Called when the request's handler is abandoned: answers the request and releases its place.</summary>
    void OnAbandoned(in IncomingRequest request, in AttemptReply answer);

    /// <summary>Called when an abandoned handler has ended after all.</summary>
    void OnAbandonedEnded();

    /// <summary>Called once for a handler that still runs long after its deadline, whether or not it was abandoned.</summary>
    void OnHung(RunningRequest request)
    {
    }
}
