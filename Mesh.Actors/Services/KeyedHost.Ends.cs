using Akka.Actor;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <content>The end of calls, and of keys.</content>
internal sealed partial class KeyedHost
{
    /// <summary>Called when a call leaves its key. Returns the one that has the turn now; null for none.</summary>
    /// <param name="call">The call.</param>
    /// <param name="isAnswered">Whether its request was answered before, or goes to another actor.</param>
    public KeyedCall? EndCall(KeyedCall call, bool isAnswered = false)
    {
        if (!isAnswered)
        {
            Interlocked.Decrement(ref _unanswered);
        }

        var activation = call.Activation;
        if (call.IsReader)
        {
            activation.EndReader(_clock.Monotonic());
            if (call.Request.ReadsRow)
            {
                Interlocked.Decrement(ref _rowReads);
            }

            if (!isAnswered)
            {
                OnReaderEnded();
            }

            if (call.Kind == RequestKind.MailboxNotification)
            {
                StopIfFinished(activation);
            }

            return null;
        }

        return call.SharesTurn ? null : EndTurn(activation);
    }

    /// <summary>Ends a key's current turn. Returns the call that has the next turn; null for none.</summary>
    public KeyedCall? EndTurn(Activation activation)
    {
        var next = activation.EndCall(_clock.Monotonic(), out var isOver);
        if (isOver)
        {
            _ = StopAsync(activation);
        }

        return next;
    }

    /// <summary>Lets a finished key leave memory. Called after a mailbox turn and its notification, which end in either order.</summary>
    public void StopIfFinished(Activation activation)
    {
        if (activation is { Handler.IsFinished: true, IsIdle: true })
        {
            Owner?.Tell(new KeyedServiceActor.Finished(activation), ActorRefs.NoSender);
        }
    }

    /// <summary>Stops a key that was closed and has no call. Notifies its owner when that is done.</summary>
    public async Task StopAsync(Activation activation)
    {
        var order = new Deactivate(activation.StopReason, Definition.DeactivateTimeout, _clock)
        {
            HasLostLease = () => HasLostLease,
            Service = Definition.Name,
            Key = activation.HasDeactivationHook ? activation.Key : null,
            Log = Log,
        };
        if (activation.IsAbandoned) // its method has returned after all, and the key may have another activation by now
        {
            await activation.Handler.DisposeLiveObjectsAsync(order).ConfigureAwait(false);
            return;
        }

        await activation.Handler.StopAsync(order).ConfigureAwait(false);
        Owner?.Tell(new KeyedServiceActor.Stopped(activation), ActorRefs.NoSender);
    }

    /// <summary>Closes a key that could not be activated, and answers the calls that wait for that.</summary>
    public void CloseFailed(Activation activation, in AttemptReply answer)
    {
        foreach (var call in activation.CloseAndTakeWaiting(out _)) // the call that runs ends the key
        {
            TurnAway(call.Request, answer);
        }
    }

    /// <summary>Sends a request that its key's actor has not reached to the next one, once.</summary>
    public void SendAgain(KeyedCall call)
    {
        if (call.IsRedelivery)
        {
            GiveUp(call);
        }
        else if (Owner is { } owner)
        {
            owner.Tell(new KeyedServiceActor.Activate(call.Request, IsRedelivery: true), ActorRefs.NoSender);
        }
        else
        {
            TurnAway(call.Request, Unavailable);
        }
    }

    /// <summary>Answers a request that two successive actors of its key stopped before reaching.</summary>
    private void GiveUp(KeyedCall call)
    {
        if (call.Activation.Actor?.Fault is { } fault)
        {
            var why = $"the key's actor could not be created: its constructor threw {ThrownText.Of(fault)}";
            TurnAway(call.Request, AttemptReply.Failed(Reason.HandlerThrew, why));
            return;
        }

        Interlocked.Decrement(ref _unanswered);
        Overload(call.Request, $"the actor for this key of '{Definition.Name}' stopped twice before it could handle the request. "
            + "Check whether the actor stops itself, and retry later.");
    }
}
