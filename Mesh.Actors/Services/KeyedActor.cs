using Akka.Actor;
using Mesh.Services;

namespace Mesh;

/// <summary>
/// A byte-level service with one actor for each key. The actor runs on the node that owns the key, and handles one request at a time. The
/// key's first request creates the actor. The actor stops after it has been idle for the service's <c>passivate-after</c> setting.
/// </summary>
/// <remarks>
/// <para>
/// If <see cref="HandleAsync"/> throws, the request completes with <see cref="Outcome.HandlerFailed"/>, and the actor restarts as a new
/// instance. <see cref="OnActivate"/> runs again. <see cref="OnDeactivate"/> does not run, because the fields that a failed handler left
/// must not be saved. There are two exceptions. If the handler throws after its token was canceled, only the request fails, and the actor
/// keeps its fields as the handler left them. If the handler throws <see cref="MeshException.Refused(string, string)"/>, the request is refused, and the
/// actor also keeps running.
/// </para>
/// <para>
/// The constructor also runs once without a key when the node starts, to verify that the actor can be created. Initialize anything that
/// depends on the key in <see cref="OnActivate"/>. Fields exist only in memory. They are lost when the actor stops or the key moves to
/// another node, unless you save them in <see cref="OnDeactivate"/> and load them in <see cref="OnActivate"/>.
/// </para>
/// <para>
/// If the constructor takes an <see cref="IState{T}"/>, that object is the key's state, as in a typed service. Mesh loads the state before
/// it calls <see cref="HandleAsync"/>. Mesh keeps the changes if the request succeeds, and discards them otherwise. You can use the state
/// only inside <see cref="HandleAsync"/>.
/// </para>
/// <para>
/// The actor's timers (<see cref="IWithTimers"/>) also exist only in memory. Only requests keep an actor alive, so a timer that is due
/// after <c>passivate-after</c> never fires. For work that must run at a certain time, use the reminders of a typed service. Alternatively,
/// save the time, and let an external scheduler send a request to the key.
/// </para>
/// <para>
/// While the handler awaits a call, the actor handles no other request. If that call needs the same actor, the call fails with
/// <see cref="Reason.CallCycle"/>.
/// </para>
/// <para>
/// Without a store, the state of a keyed actor lives as long as the actor, including restarts of the actor. The state is lost if
/// <c>OnActivate</c> throws or if the actor stops itself. Mesh does not stop an idle actor that has state in memory. An actor that
/// takes an <c>IState&lt;T&gt;</c> also stays alive while its node has no lease, but receives no requests during that time.
/// </para>
/// <para>
/// If <c>HandleAsync</c> ignores its token, new requests for the key are rejected as <c>Overloaded</c> from 250 ms after the deadline.
/// To avoid a call cycle, pass the data with the call, or reply first and call from <c>OnMessage</c>.
/// </para>
/// </remarks>
public abstract partial class KeyedActor : UntypedActor, IKeyedService
{
    private bool _isActive; // OnActivate has succeeded

    /// <summary>The state injected into its constructor; null for none.</summary>
    internal IActorState? State { get; set; }

    /// <summary>Loads the key's state before the first request is handled. Requests wait until this method has completed.</summary>
    /// <remarks>
    /// If this method throws, the waiting requests complete with <see cref="Outcome.HandlerFailed"/>. The next request creates a new actor.
    /// </remarks>
    /// <param name="context">The service and key of the actor.</param>
    /// <param name="cancellationToken">
    /// Canceled when the actor must stop: the key has moved to another node, the node is draining or stopping, or the node has lost its
    /// lease. Waiting requests are then sent to another node. An activation that ignores the token delays the move of its key. The token is
    /// not canceled at a caller's deadline, because the next caller can use the loaded state.
    /// </param>
    protected virtual ValueTask OnActivate(ActivationContext context, CancellationToken cancellationToken) => default;

    /// <summary>
    /// Saves the key's state after the last request has completed. With strict affinity, no other node serves the key until this method has
    /// completed. Mesh logs exceptions from this method.
    /// </summary>
    /// <remarks>
    /// Mesh does not call this method if the process crashes, if a handler stopped its own actor, or if a handler threw while its token was
    /// not canceled.
    /// </remarks>
    /// <param name="reason">Why the actor stops.</param>
    /// <param name="cancellationToken">
    /// Canceled after the service's <c>deactivate-timeout</c>. After that time, Mesh stops waiting for this method.
    /// </param>
    protected virtual ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellationToken) => default;

    /// <summary>Handles one request. The next request starts after this method has completed.</summary>
    /// <remarks>
    /// The actor's <c>Context</c> is unavailable after an await that did not complete synchronously, so read what you need before the
    /// await. Fields remain safe to use. Pass the cancellation token to the methods that you call, and change fields only after the last
    /// await that takes the token. If such a call throws after the token was canceled, the actor continues with its fields as they are at
    /// that moment.
    /// </remarks>
    /// <param name="request">The request. Its key is this actor's key.</param>
    /// <param name="cancellationToken">
    /// Canceled when no caller is waiting for the reply, when the node stops, or, with strict affinity, when the node loses its lease. See
    /// <see cref="IServiceHandler.HandleAsync"/>. A handler that ignores the token blocks its key, because Mesh never runs two requests for
    /// one key at the same time.
    /// </param>
    protected abstract ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken);

    /// <summary>
    /// Handles a message that is not a request, such as a message from one of the actor's timers. These messages do not prevent an idle
    /// actor from being stopped.
    /// </summary>
    protected virtual void OnMessage(object message) => Unhandled(message);

    /// <inheritdoc/>
    protected sealed override void OnReceive(object message)
    {
        switch (message)
        {
            case ActorCall call:
                if (call.TryBegin())
                {
                    Take(call);
                }

                break;
            case Deactivate deactivate:
                Stop(deactivate);
                break;
            default:
                OnMessage(message);
                break;
        }
    }

    private void Stop(Deactivate deactivate)
    {
        if (_isActive)
        {
            var (context, self) = (Context, Self);
            RunTask(() => StopAsync(deactivate, context, self));
        }
        else
        {
            Context.Stop(Self);
        }
    }

    private async Task StopAsync(Deactivate deactivate, IActorContext context, IActorRef self)
    {
        await deactivate.RunAsync(nameof(OnDeactivate), OnDeactivate);
        if (this is IWithTimers { Timers.ActiveTimers.Count: > 0 and var timers })
        {
            deactivate.Log.Of(deactivate.Service).TimersLost(deactivate.Service, deactivate.Reason, timers);
        }

        context.Stop(self);
    }
}
