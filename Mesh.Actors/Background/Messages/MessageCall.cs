using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Turns a stored message into a call of its method.</summary>
internal sealed class MessageCall(SubscriberDirectory subscribers, ServiceVersions versions, NodeContext node)
{
    /// <summary>Calls a message's method, or the failure handler if the message has a final failure.</summary>
    public async Task<AttemptResult> RunAsync(
        IAttemptScope context, WorkRow message, KeyChanges changes, RunningTurn turn, FinalFailure? final, RunningJob? job = null) =>
        AttemptResult.FromCall(await CallAsync(context, message, changes, turn, final, job).ConfigureAwait(false));

    /// <summary>Logs a warning for an event that was published before the due time of a reminder that has already run.</summary>
    public static void WarnIfOvertaken(IAttemptScope context, WorkRow message, DateTimeOffset reminderDue)
    {
        if (message.FindQueueTime(context.Clock.GetUtcNow()) is { } published
            && published.ToUnixTimeMilliseconds() < reminderDue.ToUnixTimeMilliseconds()
            && EventMethod.TopicOf(message.Method) is { } topic)
        {
            var key = context.Key;
            context.Log.Of($"{key.Service} {topic}").ReminderOvertookEvent(key.Service, key.Key, topic, published, reminderDue);
        }
    }

    /// <summary>Returns null for a row that can have no successor.</summary>
    private static AttemptIdentity? Identify(WorkRow row, RunningJob? job)
    {
        if (job is null ? row.Label is null : JobKeys.IsGenerated(row.Key.Key))
        {
            return null;
        }

        return new(row.Key.Service, row.Key.Key, new(row.Seq), () => job is { IsCanceled: true }) { IsMessage = job is null, Name = row.Label };
    }

    /// <summary>Returns null if the message is done.</summary>
    private async Task<DeliveryFailure?> CallAsync(
        IAttemptScope context, WorkRow message, KeyChanges changes, RunningTurn turn, FinalFailure? final, RunningJob? job)
    {
        var key = context.Key;
        if (message.Call is not { } stored)
        {
            return DeliveryFailure.UnreadableCall;
        }

        var topic = EventMethod.TopicOf(stored.Method);
        if (topic is not null && context.Service.Class?.Contract.FindOn(topic) is null && subscribers.IsRetired(topic, key.Service))
        {
            return null; // an operator has unsubscribed the service, so the event is dropped
        }

        if (final is not null && changes.StateReadError is { } readError)
        {
            return versions.HasNewerVersion(key.Service) ? new(readError, NeedsOtherVersion: true) : final.Unhandled;
        }

        var span = message.SenderSpan is { } sender ? Spans.OfDelivery(sender, key.Service, node.Name) : null;
        span?.SetTag(Labels.Topic, key.Service == TopicKey.Service ? TopicKey.Parse(key.Key)?.Topic : topic);
        span?.SetTag("messaging.message.id", $"{message.Seq}");
        var options = context.Service.Class?.FindOptions(stored.Method);
        context.BeginBackgroundMethod(RequestKind.Message, stored.Method, options, message.Seq, job);
        changes.IsRunningOneWayMessage = stored.ReplyTo is null;
        changes.RunningMessage = message.Name;
        changes.IsRunningDelayedMessage = stored.Delay is not null;
        var id = BackgroundCallIds.CreateForMessage(message, isForHandler: final is not null);
        var call = new BackgroundCall(RequestKind.Message, id, stored, stored.Delay?.Until) { Options = options, Final = final, Job = job };
        var answer = changes.RunningAnswer = final is null && stored.ReplyTo is { } replyTo ? new(replyTo) : null;
        var outbox = ((IKeyOutbox)changes).Settings;
        var statelessCall = context.Service.Class is { IsStateless: true } ? RunningCall.Own : null;
        var sends = statelessCall is null ? null : new MessageSends();
        statelessCall?.Sends = sends;
        changes.RunningChecks = key.Service == TopicKey.Service ? stored.Checks?.WithFilters(outbox.GetSendFilters()) : null;
        changes.RunningSentAt = key.Service == TopicKey.Service ? message.FindQueueTime(context.Clock.GetUtcNow()) : null;
        RunningCall.Own?.Attempt = Identify(message, job);
        var failure = DeliveryFilters.Run(outbox, key, context.Service.Class?.Contract, stored)
            ?? await turn.CallAsync(context.Service, changes, call, context.Settings.MaxPayloadBytes).ConfigureAwait(false);
        statelessCall?.Sends = null;
        RunningCall.Own?.Attempt = null;
        changes.RunningChecks = null;
        changes.RunningSentAt = null;
        changes.IsRunningOneWayMessage = false;
        changes.RunningMessage = null;
        changes.IsRunningDelayedMessage = false;
        changes.RunningAnswer = null;
        context.EndBackgroundMethod();
        if (sends is not null && failure is not null)
        {
            failure = await SendIdRenewal.EndFailedAsync(context, message, sends, failure.Value).ConfigureAwait(false);
        }

        if (failure is null && final is not null)
        {
            failure = EndHandler(key, message, stored, changes, final, isHandled: !turn.LastReply.Payload.IsEmpty);
        }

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
        if (failure is { NeedsOtherVersion: false } && changes.StateReadError is not null)
        {
            return failure.Value with { NeedsOtherVersion = versions.HasNewerVersion(key.Service), SkipsHandler = true };
        }

        return failure;
    }

    /// <summary>Returns null if the handler has ended the message. Otherwise returns the failure with which the message is parked.</summary>
    private DeliveryFailure? EndHandler(
        DurableKey key, WorkRow message, StoredCall call, KeyChanges changes, FinalFailure final, bool isHandled)
    {
        if (!isHandled)
        {
            return final.Unhandled;
        }

        if (call.ReplyTo is { } address)
        {
            changes.Send(MessageTrace.AddCurrent([final.CreateAnswer(address, key.Service, call.Method)]));
        }

        changes.AfterCommit(() =>
        {
            node.Retries.AddHandled(key.Service);
            node.ThrottledLog.Of($"{key.Service} {call.Method} handled")
                .FailedMessageHandled(key.Service, call.Method, key.Key, message.Seq, final.Error.Summary);
        });
        return null;
    }
}
