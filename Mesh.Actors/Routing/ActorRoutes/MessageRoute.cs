using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Routing;

/// <summary>Turns the messages of one route into ordered calls, and answers their senders. Thread-safe.</summary>
/// <param name="definition">The route's rules.</param>
/// <param name="queues">The queues of the route's service.</param>
/// <param name="calls">Sends the calls.</param>
/// <param name="node">The node's name, clock and log.</param>
/// <param name="system">Publishes the dropped messages.</param>
internal sealed class MessageRoute(RouteDefinition definition, KeyQueues queues, RouteSender calls, NodeContext node, ActorSystem system)
{
    private static readonly Status.Success NoResult = new(null);

    private static readonly TimeSpan PauseCheck = TimeSpan.FromMilliseconds(10);

    private readonly List<RoutedCall> _heldForStop = []; // also the lock
    private RequestResult? _closedWith;
    private volatile Action? _onLateLoss;
    private long _failed;

    /// <summary>Only tests change the limit.</summary>
    public BacklogLimit Limit { get; set; } = new(
        Free: 1_000_000,
        Share: 100,
        Total: 1_100_000,
        "the route already holds a million messages. Send more slowly, for example by waiting for an Ask after each batch of Tells.");

    public RouteSender Sender => calls;

    /// <summary>Null until the route's actor has started.</summary>
    public RouteRef? Reference { get; set; }

    public RouteDefinition Definition => definition;

    public string Service => queues.Service;

    /// <summary>The number of messages that were dropped or have failed, except for refusals that went to a sender.</summary>
    public long Failed => Interlocked.Read(ref _failed);

    /// <summary>Queues a listed message, with the trace and the request context of the current thread. Returns false for any other message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="sender">Gets the reply.</param>
    /// <param name="self">The route's actor.</param>
    public bool TryAccept(object message, IActorRef? sender, IActorRef self)
    {
        if (definition.FindRule(message) is not { } rule)
        {
            return false;
        }

        var letter = CreateLetter(message, rule.Replies ? sender : null, self);
        string? key;
        try
        {
            key = rule.GetKey(message);
        }
        catch (Exception exception)
        {
            Drop(letter, new ArgumentException($"The key of the message cannot be read: {exception.Message}", exception));
            return true;
        }

        if ((key is null ? "the key is null." : RequestKey.FaultOf(key)) is { } error)
        {
            Drop(letter, new RequestResult { Outcome = Outcome.Rejected, Reason = Reason.InvalidKey, Detail = error });
        }
        else
        {
            // Some dispatchers run all messages of an actor's mailbox in the execution context of the sender that has woken the actor.
            var context = IsInActor() ? null : AmbientContext.Current;
            var isQueued = queues.Add(key!, new RoutedCall(this, rule, key!, letter, Activity.Current?.Context ?? default, context), Limit);
            if (!isQueued && letter.Sender is null && message is not AllDeadLetters)
            {
                _onLateLoss?.Invoke();
            }
        }

        return true;
    }

    /// <summary>Reports a message whose type the route does not list.</summary>
    public void DropUnlisted(object message, IActorRef? sender, IActorRef self)
    {
        var exception = new NotSupportedException(message is PoisonPill or Kill
            ? "A route runs as long as its node. To finish its messages, stop the host."
            : $"The route to '{Service}' does not list {TypeNames.Of(message.GetType())}. Add On<{TypeNames.Of(message.GetType())}> to "
                + $"AddRoute<{definition.RegistryKey.Name}, {definition.Contract.Name}>.");

        // Two routes would otherwise answer each other's failures forever.
        Drop(CreateLetter(message, message is Status ? null : sender, self), exception);
    }

    /// <summary>Reports that the application has tried to stop the route.</summary>
    public void ReportStop() => node.ThrottledLog.Of($"{Service} stop").RouteStopped(Service);

    /// <summary>Begins no further call, and waits until each call that has begun has ended, or has certainly had no effect.</summary>
    public async Task PauseAsync(TimeSpan timeLimit)
    {
        calls.Pause();
        var until = node.Clock.Monotonic() + timeLimit;
        while (queues.Running > _heldForStop.Count && node.Clock.Monotonic() < until)
        {
            calls.CancelWaiting();
            await Task.Delay(PauseCheck, node.Clock).ConfigureAwait(false);
        }
    }

    /// <summary>Rejects all later messages. Returns the remaining messages in the order of each key, and the number of writes still in flight.</summary>
    /// <param name="rejection">The answer to later messages.</param>
    /// <param name="onLateLoss">Called for each later message that has no sender who could get that answer.</param>
    public (List<RoutedCall> Remaining, int InFlight) Close(RequestResult rejection, Action onLateLoss)
    {
        _onLateLoss = onLateLoss;
        var waiting = queues.Close(rejection);
        waiting.FindAll(call => call is not RoutedCall).ForEach(request => request.Reject(rejection));
        lock (_heldForStop)
        {
            _closedWith = rejection;
            return ([.. _heldForStop, .. waiting.OfType<RoutedCall>()], Math.Max(0, queues.Running - _heldForStop.Count - calls.Reading));
        }
    }

    /// <summary>Takes back the running message of a key, whose call is not sent any more. It keeps its key's turn.</summary>
    public void OnHeldForStop(RoutedCall call)
    {
        lock (_heldForStop)
        {
            if (_closedWith is null)
            {
                _heldForStop.Add(call);
                return;
            }
        }

        call.Reject(_closedWith.Value);
    }

    /// <summary>Only actors of this node count, because Akka.TestKit leaves its own actor on the threads that a test has used.</summary>
    private bool IsInActor() => ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell current && current.Underlying.System == system;

    private static Letter CreateLetter(object message, IActorRef? sender, IActorRef self) =>
        new(message, sender.IsNobody() || sender is DeadLetterActorRef ? null : sender, self);

    /// <summary>Runs the delegate of a message, and answers the sender.</summary>
    public async Task RunAsync(RoutedCall call, RouteMesh mesh)
    {
        var span = Spans.OfRoutedMessage(call.Trace, Service, node.Name);
        var context = AmbientContext.Begin(call.Context);
        BackgroundFlow.Enter();
        try
        {
            Reply(call.Letter, await call.Rule.CallAsync(mesh, call.Key, call.Letter.Message).ConfigureAwait(false) ?? NoResult);
        }
        catch (Exception exception)
        {
            span?.SetStatus(ActivityStatusCode.Error).AddTag(Spans.ErrorType, exception.GetType().FullName);
            Fail(call, exception);
        }
        finally
        {
            context?.End();
            span?.Stop();
        }
    }

    /// <summary>Answers the sender of a message, if it has one. Does not throw.</summary>
    public void Reply(in Letter letter, object reply)
    {
        try
        {
            letter.Sender?.Tell(reply, letter.Route);
        }
        catch (Exception exception) // a router runs the application's code in Tell
        {
            ReportTellFailure(reply.GetType(), exception);
        }
    }

    /// <summary>Reports a call that has failed. An actor that has used <c>Tell</c> may ignore the failure, so it is also logged.</summary>
    private void Fail(RoutedCall call, Exception exception)
    {
        var letter = call.Letter;
        if (letter.Sender is null || exception is not MeshException { IsDeliberateRefusal: true })
        {
            Interlocked.Increment(ref _failed);
            node.ThrottledLog.Of($"{Service} {letter.TypeName}")
                .RoutedMessageFailed(letter.TypeName, call.Key, Service, exception.Message, exception is MeshException ? null : exception);
        }

        if (letter.Sender is null)
        {
            PublishDropped(letter, exception);
        }

        Reply(letter, new Status.Failure(exception));
    }

    public void Drop(in Letter letter, in RequestResult rejection) => Drop(letter, MeshException.Of(Service, rejection));

    /// <summary>Reports a message that has not become a call.</summary>
    private void Drop(in Letter letter, Exception exception)
    {
        Interlocked.Increment(ref _failed);
        node.ThrottledLog.Of($"{Service} {letter.TypeName}").RoutedMessageDropped(Service, letter.TypeName, exception.Message);
        PublishDropped(letter, exception);
        Reply(letter, new Status.Failure(exception));
    }

    /// <summary>A route can subscribe to dead letters, so publishing the loss of a dead letter would never end.</summary>
    private void PublishDropped(in Letter letter, Exception exception)
    {
        if (letter.Message is AllDeadLetters)
        {
            return;
        }

        try
        {
            system.EventStream.Publish(new Dropped(letter.Message, exception.Message, letter.Sender ?? system.DeadLetters, letter.Route));
        }
        catch (Exception failure) // a subscriber can be a router too
        {
            ReportTellFailure(typeof(Dropped), failure);
        }
    }

    private void ReportTellFailure(Type message, Exception exception) =>
        node.ThrottledLog.Of($"{Service} {TypeNames.Of(message)}").RouteTellFailed(TypeNames.Of(message), Service, exception);
}
