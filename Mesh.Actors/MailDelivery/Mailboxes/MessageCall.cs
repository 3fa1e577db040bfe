using Mesh.Broadcasting;
using Mesh.Capabilities;
using Mesh.Contracts;
using Mesh.Persistence;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.MailDelivery;

/// <summary>Turns a stored message into a call of its method.</summary>
internal sealed class MessageCall(SubscriberDirectory subscribers, ServiceVersions versions, NodeContext node)
{
    /// <summary>Calls a message's method. Returns null if the message is done.</summary>
    public async Task<DeliveryFailure?> RunAsync<TState>(
        DurableKeyContext<TState> context, StoredMessage message, KeyChanges<TState> changes, RunningTurn turn, bool isRetry)
        where TState : class, new()
    {
        var key = context.Key;
        if (StoredCall.Parse(message.Method, message.Body) is not { } stored)
        {
            return DeliveryFailure.UnreadableCall;
        }

        var topic = EventMethod.TopicOf(stored.Method);
        if (topic is not null
            && context.Service.Class?.Contract.FindOn(topic) is null
            && !subscribers.MayHandle(topic, key.Service))
        {
            context.Log.Of($"{key.Service} {message.Method}").EventsNotTaken(key.Service, topic);
            return null; // no version of the service handles the topic, so the event is dropped
        }

        var span = MessageTrace.FindSenderSpan(message.Body) is { } sender ? Spans.OfDelivery(sender, key.Service, node.Name) : null;
        span?.SetTag(Labels.Topic, key.Service == TopicKey.Service ? TopicKey.Parse(key.Key)?.Topic : topic);
        span?.SetTag("messaging.message.id", $"{message.Seq}");
        context.BeginBackgroundMethod(RequestKind.Message, stored.Method, message.Seq);
        changes.IsRunningOneWayMessage = stored.ReplyTo is null;
        changes.RunningMessage = message.Name;
        var call = new BackgroundCall(RequestKind.Message, BackgroundCallIds.CreateForMessage(context.Store, message), stored);
        var answer = changes.RunningAnswer = stored.ReplyTo is { } replyTo ? new(replyTo) : null;
        var outbox = ((IKeyOutbox)changes).Settings;
        var statelessCall = context.Service.Class is { IsStateless: true } ? RunningCall.Own : null;
        statelessCall?.RetryWindow = MailRetries.ForMessages(context.Served.Definition).Window;
        statelessCall?.Message = new(key.Service, key.Key, mayHaveRun: true, call.Id, run: 0);
        changes.RunningChecks = key.Service == TopicKey.Service ? stored.Checks?.WithFilters(outbox.GetSendFilters()) : null;
        changes.RunningSentAt = key.Service == TopicKey.Service ? FindSendTime(message, context.Clock) : null;
        var retried = isRetry ? RunningCall.CurrentChain : null;
        retried?.IsRetry = true;
        var failure = DeliveryFilters.Run(outbox, key, context.Service.Class?.Contract, stored)
            ?? await turn.CallAsync(context.Service, changes, call, context.Settings.MaxPayloadBytes).ConfigureAwait(false);
        statelessCall?.Message = null;
        retried?.IsRetry = false;
        changes.RunningChecks = null;
        changes.RunningSentAt = null;
        changes.IsRunningOneWayMessage = false;
        changes.RunningMessage = null;
        changes.RunningAnswer = null;
        context.EndBackgroundMethod();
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
        if (failure is { NeedsOtherVersion: false } && changes.State.ReadError is not null && versions.HasNewerVersion(key.Service))
        {
            return failure.Value with { NeedsOtherVersion = true };
        }

        return failure;
    }

    /// <summary>Logs a warning for an event that was published before the due time of a reminder that has already run.</summary>
    public static void WarnIfOvertaken<TState>(DurableKeyContext<TState> context, StoredMessage message, DateTimeOffset reminderDue)
        where TState : class, new()
    {
        if (FindSendTime(message, context.Clock) is { } published
            && published.ToUnixTimeMilliseconds() < reminderDue.ToUnixTimeMilliseconds()
            && EventMethod.TopicOf(StoredCall.GetMethod(message.Method)) is { } topic)
        {
            var key = context.Key;
            context.Log.Of($"{key.Service} {topic}").ReminderOvertookEvent(key.Service, key.Key, topic, published, reminderDue);
        }
    }

    private static DateTimeOffset? FindSendTime(StoredMessage message, TimeProvider clock) =>
        MessageIds.GetUnixMilliseconds(message.Id, clock.GetUtcNow()) is { } time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
}
