using Akka.Actor;
using Mesh.Contracts;

namespace Mesh.Routing;

/// <summary>A request with <see cref="MeshRequest.KeepOrder"/>, from its arrival at the routing actor until its result. Thread-safe.</summary>
internal sealed class OrderedRequest : IOrderedCall
{
    private static readonly RequestResult Expired = new()
    {
        Outcome = Outcome.Rejected,
        Reason = Reason.Expired,
        Detail = "the deadline passed while the request waited for earlier requests to its key. The request did not run.",
    };

    private readonly RequestRouter _router;
    private readonly MeshRequest _request;
    private readonly IActorRef _sender;
    private readonly IActorRef _routingActor;
    private readonly OrderedCalls _calls;
    private readonly long _arrivedAt;
    private readonly ITimer? _expiry;
    private int _hasLeftQueue;

    /// <param name="router">Sends the request.</param>
    /// <param name="request">The request. Its deadline is null or valid.</param>
    /// <param name="sender">Gets the result.</param>
    /// <param name="routingActor">The sender of the result.</param>
    /// <param name="calls">Has the clock of the deadline, and reports a failure without a sender.</param>
    public OrderedRequest(RequestRouter router, MeshRequest request, IActorRef sender, IActorRef routingActor, OrderedCalls calls)
    {
        (_router, _request, _sender, _routingActor, _calls) = (router, request, sender, routingActor, calls);
        _arrivedAt = calls.Clock.GetTimestamp();
        if (request.Options.Deadline is { } deadline)
        {
            _expiry = calls.Clock.CreateTimer(static self => ((OrderedRequest)self!).Reject(Expired), this, deadline, Timeout.InfiniteTimeSpan);
        }
    }

    public async ValueTask RunAsync()
    {
        var timeLeft = _request.Options.Deadline - _calls.Clock.GetElapsedTime(_arrivedAt);
        if (timeLeft <= TimeSpan.Zero)
        {
            Reject(Expired);
        }
        else if (TryLeaveQueue())
        {
            BackgroundFlow.Enter(); // a rejected request would leave a gap in the sender's order
            var result = await _router.SendForActorAsync(_request, _request.Options with { Deadline = timeLeft }).ConfigureAwait(false);
            Answer(result);
        }
    }

    public void Reject(in RequestResult rejection)
    {
        if (TryLeaveQueue())
        {
            Answer(_router.Refuse(_request.Service, rejection));
        }
    }

    private void Answer(in RequestResult result)
    {
        if (!result.IsReplied && (_sender.IsNobody() || _sender is DeadLetterActorRef))
        {
            _calls.ReportUnobservedFailure(_request, result);
        }

        _sender.Tell(result, _routingActor);
    }

    /// <summary>The deadline competes with the request's turn, and only the first of them counts.</summary>
    private bool TryLeaveQueue()
    {
        _expiry?.Dispose();
        return Interlocked.Exchange(ref _hasLeftQueue, 1) == 0;
    }
}
