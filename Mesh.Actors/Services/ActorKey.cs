using Akka.Actor;

namespace Mesh.Services;

/// <summary>
/// The actor of a key. It gets the next request only after it has finished the previous one, so its mailbox holds at most one, and none is
/// lost when it stops. Thread-safe.
/// </summary>
internal sealed class ActorKey(IActorRef actor, Activation activation) : IKeyHandler
{
    private ActorCall? _call; // the call that the actor currently has
    private TaskCompletionSource? _end; // created when somebody waits for it
    private volatile bool _hasStopped;

    public IActorRef Actor => actor;

    /// <inheritdoc/>
    public bool HasState => false;

    /// <summary>Why the actor could not be created; null if it could. Used only by its parent, and after its end.</summary>
    public Exception? Fault { get; set; }

    /// <summary>Cancelled when the actor has to stop.</summary>
    public CancellationToken Stopping => activation.Work;

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
        AskAsync(request, state: null, cancellationToken);

    /// <summary>Lets the actor handle a request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="state">The state that the actor's injected state refers to during this request.</param>
    /// <param name="cancellation">The handler's token.</param>
    public ValueTask<Reply> AskAsync(Request request, object? state, CancellationToken cancellation)
    {
        var call = new ActorCall(request, state, this, cancellation);

        // Published before the check below: either this finds that the actor has stopped, or OnStopped finds the call.
        Interlocked.Exchange(ref _call, call);
        if (_hasStopped)
        {
            call.TakeBack();
        }
        else
        {
            DirectExecutor.Tell(actor, call);
        }

        return call.Reply;
    }

    /// <inheritdoc/>
    public Task StopAsync(Deactivate order)
    {
        var end = new TaskCompletionSource();
        Interlocked.Exchange(ref _end, end);
        if (_hasStopped)
        {
            end.TrySetResult();
        }
        else
        {
            actor.Tell(order, ActorRefs.NoSender);
        }

        return end.Task;
    }

    /// <summary>Called when a reply was taken, so that an idle key keeps nothing of it.</summary>
    public void Forget(ActorCall call) => Interlocked.CompareExchange(ref _call, null, call);

    /// <summary>Called by its parent when the actor has stopped.</summary>
    public void OnStopped()
    {
        _hasStopped = true;
        Interlocked.MemoryBarrier();
        Volatile.Read(ref _call)?.TakeBack();
        Volatile.Read(ref _end)?.TrySetResult();
    }
}
