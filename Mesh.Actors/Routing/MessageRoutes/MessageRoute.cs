using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Mesh.Contracts;
using Mesh.Telemetry;

namespace Mesh.Routing;

/// <summary>Turns the messages of one route into ordered calls, and answers their senders. Thread-safe.</summary>
/// <param name="definition">The route's rules.</param>
/// <param name="queues">The queues of the route's service.</param>
/// <param name="mesh">Makes the calls.</param>
/// <param name="router">Knows whether a node offers the service.</param>
/// <param name="node">The node's name and log.</param>
/// <param name="system">Publishes the dropped messages.</param>
internal sealed class MessageRoute(RouteDefinition definition, KeyQueues queues, IMesh mesh, RequestRouter router, NodeContext node, ActorSystem system)
{
    private static readonly Status.Success NoResult = new(null);

    private long _failed;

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
            queues.Add(key!, new RoutedCall(this, rule, key!, letter, Activity.Current?.Context ?? default, context));
        }

        return true;
    }

    /// <summary>Reports a message whose type the route does not list.</summary>
    public void DropUnlisted(object message, IActorRef? sender, IActorRef self)
    {
        var exception = new NotSupportedException(message is PoisonPill or Kill
            ? "A route runs as long as its node. To finish its messages, stop the host."
            : $"The route to '{Service}' does not list {message.GetType()}. Add On<{message.GetType().Name}> to "
                + $"AddRoute<{definition.RegistryKey.Name}, {definition.Contract.Name}>.");

        // Two routes would otherwise answer each other's failures forever.
        Drop(CreateLetter(message, message is Status ? null : sender, self), exception);
    }

    /// <summary>Reports a listed message that was sent after the route's actor had stopped.</summary>
    public void DropLate(object message, IActorRef? sender, IActorRef self)
    {
        if (definition.FindRule(message) is { } rule)
        {
            Drop(CreateLetter(message, rule.Replies && message is not Status ? sender : null, self), new InvalidOperationException(
                "The route has stopped. Send last messages in a task of CoordinatedShutdown, and not in PostStop."));
        }
    }

    /// <summary>Reports that the application has stopped the route's actor, unless the whole node stops.</summary>
    public void OnActorStopped()
    {
        if (CoordinatedShutdown.Get(system).ShutdownReason is null)
        {
            node.Log.RouteStopped(Service);
        }
    }

    /// <summary>Only actors of this node count, because Akka.TestKit leaves its own actor on the threads that a test has used.</summary>
    private bool IsInActor() => ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell current && current.Underlying.System == system;

    private static Letter CreateLetter(object message, IActorRef? sender, IActorRef self) =>
        new(message, sender.IsNobody() || sender is DeadLetterActorRef ? null : sender, self);

    private async ValueTask RunAsync(RoutedCall call)
    {
        while (router.RoutesChanged is var changed && MustWaitForService())
        {
            await changed.ConfigureAwait(false);
        }

        var span = Spans.OfRoutedMessage(call.Trace, Service, node.Name);
        var context = AmbientContext.Begin(call.Context);
        BackgroundFlow.Enter();
        try
        {
            call.Letter.Reply(await call.Rule.CallAsync(mesh, call.Key, call.Letter.Message).ConfigureAwait(false) ?? NoResult);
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

    /// <summary>Like the proxy of a shard region, a route keeps its messages while no node can take them.</summary>
    private bool MustWaitForService()
    {
        var routes = router.Routes;
        if (routes.Services.ContainsKey(Service) || router.Start.ExitDescription is not null)
        {
            return false;
        }

        if (routes.IsInCluster && !routes.MaySoonOffer(Service))
        {
            node.ThrottledLog.Of(Service).RouteWaitsForService(Service);
        }

        return true;
    }

    /// <summary>Reports a call that has failed. An actor that has used <c>Tell</c> may ignore the failure, so it is also logged.</summary>
    private void Fail(RoutedCall call, Exception exception)
    {
        var letter = call.Letter;
        if (letter.Sender is null || exception is not MeshException { WasRefusal: true })
        {
            Interlocked.Increment(ref _failed);
            node.ThrottledLog.Of($"{Service} {letter.TypeName}")
                .RoutedMessageFailed(letter.TypeName, call.Key, Service, exception.Message, exception is MeshException ? null : exception);
        }

        if (letter.Sender is null)
        {
            PublishDropped(letter, exception);
        }

        letter.Reply(new Status.Failure(exception));
    }

    private void Drop(in Letter letter, in RequestResult rejection) => Drop(letter, MeshException.Of(Service, rejection));

    /// <summary>Reports a message that has not become a call.</summary>
    private void Drop(in Letter letter, Exception exception)
    {
        Interlocked.Increment(ref _failed);
        node.ThrottledLog.Of($"{Service} {letter.TypeName}").RoutedMessageDropped(Service, letter.TypeName, exception.Message);
        PublishDropped(letter, exception);
        letter.Reply(new Status.Failure(exception));
    }

    /// <summary>A route can subscribe to dead letters, so publishing the loss of a dead letter would never end.</summary>
    private void PublishDropped(in Letter letter, Exception exception)
    {
        if (letter.Message is not AllDeadLetters)
        {
            system.EventStream.Publish(new Dropped(letter.Message, exception.Message, letter.Sender ?? system.DeadLetters, letter.Route));
        }
    }

    /// <summary>A message with its sender, which is null if the message has none.</summary>
    private readonly record struct Letter(object Message, IActorRef? Sender, IActorRef Route)
    {
        public string TypeName => Message.GetType().Name;

        public void Reply(object reply) => Sender?.Tell(reply, Route);
    }

    private sealed record RoutedCall(MessageRoute Route, MessageRule Rule, string Key, Letter Letter, ActivityContext Trace, RequestContext? Context)
        : IOrderedCall
    {
        public ValueTask RunAsync() => Route.RunAsync(this);

        public void Reject(in RequestResult rejection) => Route.Drop(Letter, rejection);
    }
}
