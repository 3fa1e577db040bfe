using Akka.Actor;
using Mesh.Services;

namespace Mesh;

/// <summary>
/// A service with one actor per key, on the node that owns the key. The key's first request creates the actor; it stops after
/// being idle for the service's <c>passivate-after</c>. It handles one request at a time.
/// </summary>
/// <remarks>
/// <para>
/// A handler that throws ends its request as <see cref="Outcome.HandlerFailed"/>, and the actor restarts with new state:
/// <see cref="OnActivate"/> runs again, but <see cref="OnDeactivate"/> doesn't, because the state that a failed handler left must
/// not be saved. A handler that throws after its token was cancelled ends only its request: the actor stays, with the state that
/// the handler left. <see cref="MeshException.Refused"/> is a reply: it declines the request, and the actor stays, too.
/// </para>
/// <para>
/// The constructor also runs once when the node starts, without a key, to verify that it succeeds; initialize anything that
/// depends on the key in <see cref="OnActivate"/>. Fields are in memory: they are lost when the actor stops and when the key moves to
/// another node, unless these two methods save and load them.
/// </para>
/// <para>
/// If the constructor takes an <see cref="IState{T}"/>, that is the key's state, as in typed services: <see cref="HandleAsync"/> finds it
/// loaded, and what a request has changed of it is kept when the request has succeeded, and dropped otherwise. It can only be used there.
/// </para>
/// <para>
/// The same holds for the actor's timers (<see cref="IWithTimers"/>): only requests keep an actor, so a timer that is due after
/// <c>passivate-after</c> never fires. For work that must happen at a certain time, save that time, and have a scheduler outside the
/// actor send its key a request then.
/// </para>
/// <para>
/// While a handler waits for an answer, its actor takes no other request. If the answer needs the same actor, the request for it ends
/// as <see cref="Reason.CallCycle"/>.
/// </para>
/// </remarks>
public abstract partial class KeyedActor : UntypedActor
{
    private bool _isActive; // OnActivate has succeeded

    /// <summary>The state injected into its constructor; null for none.</summary>
    internal IActorState? State { get; set; }

    /// <summary>Loads the key's state before the first request is handled; requests wait for it.</summary>
    /// <remarks>
    /// An exception ends the waiting requests as <see cref="Outcome.HandlerFailed"/>; the next request gets a new actor.
    /// </remarks>
    /// <param name="context">The service and key of the actor.</param>
    /// <param name="cancellation">
    /// Cancelled when the actor must stop: another node owns its key, the node drains or stops, or it must not do strict work any
    /// more. Waiting requests are then answered so that they are sent to another node; an activation that ignores this delays the
    /// release of its key. Not cancelled at a caller's deadline: the next caller can use the state.
    /// </param>
    protected virtual ValueTask OnActivate(ActivationContext context, CancellationToken cancellation) => default;

    /// <summary>
    /// Saves the key's state after the last request was answered. Under strict affinity no other node serves the key before this
    /// has completed. Exceptions are logged.
    /// </summary>
    /// <remarks>
    /// Not called when the process dies, nor when a handler stopped its own actor, or threw while nothing was cancelled.
    /// </remarks>
    /// <param name="reason">Why the actor stops.</param>
    /// <param name="cancellation">
    /// Cancelled after the service's <c>deactivate-timeout</c>; after that, nothing waits for it any more.
    /// </param>
    protected virtual ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellation) => default;

    /// <summary>Handles one request; the next one starts when this has completed.</summary>
    /// <remarks>
    /// After an await that did not complete synchronously, the actor's <c>Context</c> is unavailable: read what you need from it
    /// before. Fields remain safe to use. Pass the token on, and change fields after the last await that takes it: whatever such
    /// a call throws once the token is cancelled, the actor continues with its fields as they are then.
    /// </remarks>
    /// <param name="request">The request; its key is this actor's key.</param>
    /// <param name="cancellation">
    /// Cancelled when no caller waits for the reply any more, when the node stops, and under strict affinity when it has lost its
    /// lease; see <see cref="IServiceHandler.HandleAsync"/>. A call that ignores it keeps its key waiting: order, and never
    /// running two calls of a key at once, matter more.
    /// </param>
    protected abstract ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellation);

    /// <summary>
    /// Handles a message that isn't a request, for example from one of the actor's own timers. Such messages do not keep an actor that
    /// gets no requests from being stopped.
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
        await deactivate.RunAsync(OnDeactivate);
        if (this is IWithTimers { Timers.ActiveTimers.Count: > 0 and var timers })
        {
            deactivate.Log.Of(deactivate.Service).TimersLost(deactivate.Service, deactivate.Reason, timers);
        }

        context.Stop(self);
    }
}
