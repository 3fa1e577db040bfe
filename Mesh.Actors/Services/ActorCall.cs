using System.Threading.Tasks.Sources;
using Akka.Actor;

namespace Mesh.Services;

/// <summary>One request on its way to a key's actor and back. Thread-safe.</summary>
/// <param name="request">The request.</param>
/// <param name="state">The state of the key as the request sees it; null for none.</param>
/// <param name="key">The actor's key.</param>
/// <param name="cancellation">The handler's token.</param>
internal sealed class ActorCall(Request request, object? state, ActorKey key, CancellationToken cancellation)
    : IValueTaskSource<Reply>, INoSerializationVerificationNeeded
{
    private const int Waiting = 0;
    private const int Begun = 1;
    private const int Ended = 2;

    private readonly ExecutionContext? _context = ExecutionContext.Capture();

    // The continuation commits the state.
    private ManualResetValueTaskSourceCore<Reply> _end = new() { RunContinuationsAsynchronously = state is not null };
    private int _progress = Waiting; // only increases

    public Request Request => request;

    public object? State => state;

    public CancellationToken Cancellation => cancellation;

    /// <summary>Cancelled when the actor has to stop.</summary>
    public CancellationToken Stopping => key.Stopping;

    /// <summary>Completes with the reply, or with an exception of the handler or an <see cref="ActorCallException"/>.</summary>
    public ValueTask<Reply> Reply => new(this, _end.Version);

    /// <summary>The sender's execution context, which includes the call chain.</summary>
    public ExecutionContext? Context => _context;

    /// <summary>Called by the actor; false if the call was taken back.</summary>
    public bool TryBegin() => Interlocked.CompareExchange(ref _progress, Begun, Waiting) == Waiting;

    /// <summary>Called by the actor when it has the reply.</summary>
    public void TrySetResult(in Reply reply)
    {
        if (Interlocked.Exchange(ref _progress, Ended) == Begun)
        {
            _end.SetResult(reply);
        }
    }

    /// <summary>Called by the actor when the call has failed.</summary>
    public void TrySetException(Exception fault)
    {
        if (Interlocked.Exchange(ref _progress, Ended) == Begun)
        {
            _end.SetException(fault);
        }
    }

    /// <summary>Called when the actor has stopped.</summary>
    public void TakeBack()
    {
        var before = Interlocked.Exchange(ref _progress, Ended);
        if (before != Ended)
        {
            _end.SetException(new ActorCallException(before == Waiting ? ActorCallEnd.NotBegun : ActorCallEnd.CutOff));
        }
    }

    Reply IValueTaskSource<Reply>.GetResult(short token)
    {
        key.Forget(this);
        return _end.GetResult(token);
    }

    ValueTaskSourceStatus IValueTaskSource<Reply>.GetStatus(short token) => _end.GetStatus(token);

    void IValueTaskSource<Reply>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _end.OnCompleted(continuation, state, token, flags);
}

/// <summary>Reports that a call to a key's actor ended without a regular reply.</summary>
internal sealed class ActorCallException(ActorCallEnd end, Exception? cause = null) : Exception($"{end}", cause)
{
    public ActorCallEnd End => end;

    public Exception Cause => InnerException ?? this;
}

internal enum ActorCallEnd
{
    /// <summary>The handler threw, so that the actor is restarted. Its supervisor logs the cause.</summary>
    Restarts,

    /// <summary>The actor is active now, which took time. It has not begun with the request.</summary>
    HasActivated,

    /// <summary>The actor could not be activated, for the cause.</summary>
    NotActivated,

    /// <summary>The actor has stopped before it came to the request.</summary>
    NotBegun,

    /// <summary>The actor was stopped while its handler ran.</summary>
    CutOff,
}
