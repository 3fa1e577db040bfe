using Mesh.Contracts;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>Turns a stored message into a call of its method.</summary>
internal static class MessageCall
{
    /// <summary>Calls a message's method. Returns null if the message is done.</summary>
    public static async Task<DeliveryFailure?> RunAsync<TState>(
        DurableKeyContext<TState> context, StoredMessage message, KeyChanges<TState> changes, RunningTurn turn)
        where TState : class, new()
    {
        var (store, key) = (context.Store, context.Key);
        if (StoredCall.Parse(message.Method, message.Body) is not { } stored)
        {
            return DeliveryFailure.UnreadableCall;
        }

        var topic = EventMethod.TopicOf(stored.Method);
        if (topic is not null
            && context.Service.Class?.Contract.FindOn(topic) is null
            && !store.Topics.Subscribers.IsTaken(topic, key.Service))
        {
            store.Log.Of($"{key.Service} {message.Method}").EventsNotTaken(key.Service, topic);
            return null; // no version of the service handles the topic, so the event is dropped
        }

        var span = MessageTrace.SenderOf(message.Body) is { } sender ? Spans.OfDelivery(sender, key.Service, store.NodeName) : null;
        span?.SetTag(Labels.Topic, key.Service == TopicKey.Service ? TopicKey.Parse(key.Key)?.Topic : topic);
        span?.SetTag("messaging.message.id", $"{message.Seq}");
        context.IsRunningMethod = true;
        changes.IsRunningOneWayMessage = stored.ReplyTo is null;
        var call = new BackgroundCall(RequestKind.Message, BackgroundCallIds.CreateForMessage(store.Store, message), stored);
        var answer = changes.RunningAnswer = stored.ReplyTo is { } replyTo ? new(replyTo) : null;
        var failure = await turn.CallAsync(context.Service, changes, call, store.MaxPayloadBytes).ConfigureAwait(false);
        changes.IsRunningOneWayMessage = false;
        changes.RunningAnswer = null;
        context.IsRunningMethod = false;
        if (failure is null && answer?.CreateMessage(turn.LastReply) is { } reply)
        {
            changes.Send(MessageTrace.AddCurrent([reply]));
        }

        if (span is not null)
        {
            span.SetTag(Spans.ErrorType, failure?.Exception?.GetType().FullName);
            RequestTrace.Finish(span, failure is null ? Outcome.Replied : Outcome.HandlerFailed, Reason.None);
        }

        // If a newer version of the service runs elsewhere, that version probably wrote the state that this version cannot read.
        if (failure is { NeedsOtherVersion: false } && changes.State.Misfit is not null && store.Versions.HasNewerVersion(key.Service))
        {
            return failure.Value with { NeedsOtherVersion = true };
        }

        return failure;
    }
}
