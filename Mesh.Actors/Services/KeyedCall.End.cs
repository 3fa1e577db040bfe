using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <content>The end of a call: the answer to its caller, and the next call.</content>
internal sealed partial class KeyedCall
{
    /// <summary>Ends what the abandoned method holds outside of its key, such as a transaction.</summary>
    public Task AbandonPartAsync() => Volatile.Read(ref _running)?.Part?.AbandonAsync() ?? Task.CompletedTask;

    /// <summary>Answers the call of an abandoned activation, and frees its place in the service's queue.</summary>
    public void Abandon()
    {
        if (Interlocked.Exchange(ref _isAnswered, 1) == 1)
        {
            return;
        }

        if (_tracked is { } tracked)
        {
            tracked.Cancel();
        }
        else if (_cancellation is { } cancellation) // the method blocks its thread, so no sweep has canceled its token
        {
            WorkPool.Cancel(cancellation);
        }

        host.TurnAway(request, AbandonedHandlers.Answer.WithMethodTime(MethodTime));
    }

    /// <summary>Ends a call whose handler has not begun.</summary>
    /// <param name="answer">The answer; null if it was already answered.</param>
    private KeyedCall? EndUnbegun(in AttemptReply? answer)
    {
        _isAnswered = 1;
        Release();
        var next = host.EndCall(this);
        _span?.End(answer ?? ServiceHost.Expired); // or it was cancelled
        if (answer is { } refusal)
        {
            request.Answer(refusal);
        }

        return next;
    }

    /// <summary>Ends a call after its handler. Returns the one that has the turn now.</summary>
    private KeyedCall? End(in AttemptReply answer)
    {
        var isUseful = ServiceHost.IsUseful(answer, IsInterrupted);
        if (!IsReader)
        {
            activation.OnRunEnded(isUseful);
        }

        if (request.InternalKind is null)
        {
            host.Threads?.OnCallEnded(isUseful);
        }

        var isAnswered = (SharesTurn || activation.IsAbandoned) && Interlocked.Exchange(ref _isAnswered, 1) == 1;
        if (!Release() || isAnswered)
        {
            // It was answered when it was abandoned. Only a retry with the same request id can still use this answer.
            var behind = host.EndCall(this, isAnswered: true);
            _span?.End(answer);
            (request.Sink as SharedRun)?.Reply(request.Id, answer);
            return behind;
        }

        var next = host.EndCall(this);
        var reply = host.HasLostLease && !IsStored ? KeyedHost.LeaseLostWhileRunning : answer.WithMethodTime(MethodTime);
        _span?.End(reply);
        if (_ownsThread)
        {
            request.AnswerAtEnd(reply);
        }
        else
        {
            request.Answer(reply);
        }

        return next;
    }

    private KeyedCall? EndAfter(Exception fault) => fault is ActorCallException end ? EndAfter(end) : End(AnswerTo(fault));

    /// <summary>Ends a call to a key's actor that has no regular reply.</summary>
    private KeyedCall? EndAfter(ActorCallException end)
    {
        switch (end.End)
        {
            case ActorCallEnd.HasActivated when !IsInterrupted:
                return this; // that took time: the deadline may have passed, or the key may have moved
            case ActorCallEnd.HasActivated when host.HasLostLease:
                return EndUnbegun(host.RefusalAtBegin(activation) ?? host.Unavailable);
            case ActorCallEnd.HasActivated when TryRenew():
                return this;
            case ActorCallEnd.HasActivated:
                return EndUnbegun(
                    host.InterruptedAt(Deadline).Reason == Reason.Cancelled
                        ? AttemptReply.Rejected(Reason.Cancelled, "the caller canceled the request before the handler started.")
                        : ServiceHost.Expired);
            case ActorCallEnd.NotActivated:
                if (!activation.IsCancelled || !ServiceHost.IsCancellation(end.Cause))
                {
                    host.Log.Of($"{request.Service} {end.Cause.GetType()}").ActivationFailed(end.Cause, request.Service);
                }

                var answer = activation.IsCancelled ? host.RefusalAtBegin(activation) ?? host.Unavailable : ServiceHost.AnswerOf(end.Cause);
                host.CloseFailed(activation, answer);
                return EndUnbegun(answer);
            case ActorCallEnd.NotBegun:
                Release();
                var next = host.EndCall(this, isAnswered: true);
                host.SendAgain(this);
                return next;
            case ActorCallEnd.CutOff:
                _tracked?.Cancel();
                return End(IsStored ? CutOff : KeyedHost.Aborted);
            default:
                return End(ServiceHost.AnswerOf(end.Cause)); // logged by the actor's supervisor
        }
    }

    /// <summary>Gives a call that was cancelled before its handler began a new token, if a retry has joined it since.</summary>
    private bool TryRenew()
    {
        if (IsReader || activation.IsCancelled || request.Sink is not SharedRun run)
        {
            return false;
        }

        // In this order: the cancellation of a caller that leaves from here on is kept for the call's next begin.
        host.Untrack(_tracked!);
        if (!run.HasWaiters)
        {
            return false;
        }

        (_tracked, _cancellation) = (null, null);
        return true;
    }

    private AttemptReply AnswerTo(Exception fault)
    {
        if (fault is MethodAbandonedException)
        {
            return AbandonedHandlers.Answer;
        }

        if (IsInterrupted && ServiceHost.IsCancellation(fault))
        {
            // A stopped key is not the only cause: a retry joins the run that the first caller has cancelled.
            var answer = host.InterruptedAt(Deadline);
            return IsStored && (answer.Reason == Reason.Cancelled || host.RefusalAtBegin(activation) is not null) ? CutOff : answer;
        }

        if (!ServiceHost.IsRefusal(fault))
        {
            host.Log.Of($"{request.Service} {fault.GetType()}").HandlerThrew(fault, request.Service);
        }

        return ServiceHost.AnswerOf(fault);
    }

    /// <summary>Releases the call's resources; false if it was abandoned before.</summary>
    private bool Release()
    {
        OnMethodEnded();
        _running?.End();
        if (activation.IsAbandoned && !IsReader)
        {
            _tracked?.Cancel();
        }

        return _tracked is null || host.Untrack(_tracked);
    }
}
