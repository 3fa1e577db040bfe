using Mesh.Primitives;
using Mesh.Services;

namespace Mesh;

/// <content>How a call passes through the actor: the first one activates it.</content>
public abstract partial class KeyedActor
{
    private void Take(ActorCall call)
    {
        if (_isActive)
        {
            Handle(call);
            return;
        }

        ValueTask activation;
        try
        {
            var context = new ActivationContext(call.Request.Service, call.Request.Key!, call.Request.UncheckedTerm);
            using (CallersContext.Enter(call.Context))
            {
                activation = OnActivate(context, call.Stopping);
            }
        }
        catch (Exception fault)
        {
            call.TrySetException(new ActorCallException(ActorCallEnd.NotActivated, fault));
            return;
        }

        if (activation.IsCompletedSuccessfully)
        {
            _isActive = true;
            Handle(call);
        }
        else
        {
            RunTask(() => ActivateAsync(call, activation));
        }
    }

    private async Task ActivateAsync(ActorCall call, ValueTask activation)
    {
        try
        {
            await activation;
            _isActive = true;
            call.TrySetException(new ActorCallException(ActorCallEnd.HasActivated));
        }
        catch (Exception fault)
        {
            call.TrySetException(new ActorCallException(ActorCallEnd.NotActivated, fault));
        }
    }

    private void Handle(ActorCall call)
    {
        ValueTask<Reply> reply;
        try
        {
            State?.Use(call.State);
            using (CallersContext.Enter(call.Context))
            {
                reply = HandleAsync(call.Request, call.Cancellation);
            }

            if (reply.IsCompleted)
            {
                var answer = reply.GetAwaiter().GetResult();
                State?.Use(null);
                call.TrySetResult(answer);
                return;
            }
        }
        catch (Exception fault)
        {
            if (StaysAfter(call, fault))
            {
                return;
            }

            throw; // to the supervisor, which restarts this actor
        }

        RunTask(() => AnswerAsync(call, reply));
    }

    private async Task AnswerAsync(ActorCall call, ValueTask<Reply> reply)
    {
        try
        {
            var answer = await reply;
            State?.Use(null);
            call.TrySetResult(answer);
        }
        catch (Exception fault) when (StaysAfter(call, fault))
        {
            // The next request finds the actor as it is.
        }
    }

    /// <summary>
    /// Fails a call whose handler threw; false if this actor must be restarted. It stays if the handler was cancelled, since libraries may
    /// report that with exceptions of their own; if the handler refused the request; or if its state can't be read.
    /// </summary>
    private bool StaysAfter(ActorCall call, Exception fault)
    {
        State?.Use(null);
        var stays = call.Cancellation.IsCancellationRequested || fault is MeshException { IsRefusal: true }
            || State?.IsStateError(fault) == true;
        call.TrySetException(stays ? fault : new ActorCallException(ActorCallEnd.Restarts, fault));
        return stays;
    }
}
