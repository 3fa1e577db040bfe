using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>
/// Holds the requests that are at no node: until the owner is healthy, this node's view changes, or a pause is over. It is a peer
/// like any other, so that deadlines, cancellations and the stop of the node find these requests too.
/// </summary>
/// <remarks>Bounded by the limit of requests in flight: a waiting request keeps its slot.</remarks>
internal sealed class WaitingRequests : IPeer
{
    private int _inFlight;

    public string Name => "the waiting room";

    public bool IsSuspect => false;

    public bool IsSilent => false;

    public Suspicion Suspicion => default;

    public int InFlight => Volatile.Read(ref _inFlight);

    public TimeSpan? RoundTrip => null;

    /// <summary>Lets a request wait. Only its owner may call this, and must not touch the request afterwards.</summary>
    /// <param name="request">The request.</param>
    /// <param name="notBefore">When it is sent again at the latest; its deadline may be earlier.</param>
    /// <param name="wakesOnRouteChange">Whether a change of routes or links may end the wait early.</param>
    public void Enter(PendingRequest request, TimeSpan notBefore, bool wakesOnRouteChange)
    {
        var retryState = request.EnsureRetryState();
        retryState.Node = request.Peer is null or WaitingRequests ? retryState.Node : request.Peer.Name;
        retryState.HasWaited = true;
        retryState.NotBefore = notBefore;
        retryState.WakesOnRouteChange = wakesOnRouteChange;
        request.Peer = this;
        TrySend(request);
    }

    public SendResult TrySend(InFlightRequest request)
    {
        Interlocked.Increment(ref _inFlight);
        request.PublishInFlight();
        return SendResult.Sent;
    }

    public void AttemptEnded() => Interlocked.Decrement(ref _inFlight);

    public void Cancel(ulong id)
    {
    }
}
