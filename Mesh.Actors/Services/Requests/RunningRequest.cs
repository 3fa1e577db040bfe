using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>
/// A request whose handler continues asynchronously: it can be cancelled, and is abandoned if it ignores that. Thread-safe.
/// </summary>
/// <param name="request">The request.</param>
/// <param name="cancellation">The source of the handler's token.</param>
/// <param name="owner">Takes back the request's place when its handler is abandoned; null if the request keeps its place.</param>
internal sealed class RunningRequest(
    in IncomingRequest request, CancellationTokenSource cancellation, IRequestOwner? owner)
{
    private const int Running = 0;
    private const int Cancelled = 1;
    private const int Abandoned = 2;
    private const int Ended = 3;

    /// <summary>Counted in sweeps, so that a pause of the process, or a jump of a test's clock, does not make a handler look hung.</summary>
    private const int SweepsUntilHung = 10;

    private readonly IncomingRequest _request = request;
    private int _state = Running; // only increases
    private int _overdueSweeps;
    private long _deadline; // fixed on cancellation: callers that join later must not extend a run that should end

    public IncomingRequest Request => _request;

    /// <summary>When its last caller stops waiting, as monotonic time.</summary>
    public TimeSpan Deadline =>
        Volatile.Read(ref _state) is Cancelled or Abandoned ? new(Volatile.Read(ref _deadline)) : _request.WaitedForUntil;

    /// <summary>See <see cref="AttemptReply.MethodTime"/>; null unless the request is a background call.</summary>
    public TimeSpan? MethodTime { get; init; }

    public bool IsCancelled => Volatile.Read(ref _state) != Running;

    public bool HasEnded => Volatile.Read(ref _state) == Ended;

    /// <summary>Cancels the handler's token; its callbacks run on the thread pool.</summary>
    public void Cancel()
    {
        if (IsCancelled)
        {
            return;
        }

        Volatile.Write(ref _deadline, _request.WaitedForUntil.Ticks); // before the state: a thread that sees the new state may read this
        if (Interlocked.CompareExchange(ref _state, Cancelled, Running) == Running)
        {
            WorkPool.Cancel(cancellation);
        }
    }

    /// <summary>Abandons a handler that ignored its cancellation, if its owner can reuse the place.</summary>
    public void TryAbandon()
    {
        if (Volatile.Read(ref _state) != Cancelled || owner?.MayAbandon() != true)
        {
            return;
        }

        if (Interlocked.CompareExchange(ref _state, Abandoned, Cancelled) == Cancelled)
        {
            owner.OnAbandoned(_request, AbandonedHandlers.Answer.WithMethodTime(MethodTime));
        }
        else
        {
            owner.OnAbandonedEnded(); // it ended at this moment: return the permission
        }
    }

    /// <summary>Called by each sweep that finds the handler running long after its deadline.</summary>
    public void OnLongOverdue()
    {
        if (Interlocked.Increment(ref _overdueSweeps) == SweepsUntilHung)
        {
            owner?.OnHung(this);
        }
    }

    /// <summary>Called when the handler has ended; false if it was abandoned before, and its place passed on.</summary>
    public bool TryEnd() => Interlocked.Exchange(ref _state, Ended) != Abandoned;
}
