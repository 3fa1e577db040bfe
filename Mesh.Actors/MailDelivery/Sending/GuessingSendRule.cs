using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Persistence;
using Mesh.Storage;

namespace Mesh.MailDelivery;

/// <summary>
/// The rule of <c>repeated-sends = unspecified</c>, which applications without a level of defaults have. It guesses that a send of a
/// message to a stateless service repeats an equal send of an earlier attempt, and drops that send. It warns of other sends in a retry.
/// </summary>
internal sealed class GuessingSendRule : RepeatedSendRule
{
    /// <summary>How long a derived ID outlasts the automatic retries. With a longer time, the inbox would fill up.</summary>
    private static readonly TimeSpan DerivedIdMargin = TimeSpan.FromHours(1);

    public override MessageSends Begin(DurableKey key, ServiceDefinition service, string callId, MessageOptionsAttribute? options) => new Attempt(
        key, new(key.Service, key.Key, mayHaveRun: true, callId, run: 0), DerivedIdMargin + GetRetryWindow(service, options));

    /// <remarks>The rows of a scope commit in each attempt, so its messages must not be dropped as repeated.</remarks>
    public override SendIds CreateIds(MessageSends attempt, string? messageId, TimeSpan retention, bool isInScope) =>
        messageId is null && !isInScope ? new DerivedIds((Attempt)attempt) : new SendIds(messageId, retention, attempt: null);

    public override void OnSentInRetry(ExternalMessages external, DurableKey retried, SendResult result)
    {
        foreach (var message in result.Stored.DistinctBy(item => item.Receiver).Select(item => item.Messages[0]))
        {
            external.GetLog(message).SendMayRepeat(retried.Service, retried.Key, message.To.Service, message.To.Key);
        }
    }

    /// <remarks>Later tries may be postponed before they reach these sends, so one renewal covers all tries that use no attempt.</remarks>
    public override async Task<DeliveryFailure> EndFailedAsync<TState>(
        DurableKeyContext<TState> context, DecodedMessage message, MessageSends attempt, DeliveryFailure failure)
    {
        await RenewAsync(context, [.. attempt.Ids], ((Attempt)attempt).Retention + RetryLaterRules.FreeTime, failure).ConfigureAwait(false);
        return failure;
    }

    /// <summary>
    /// Returns how long the retries of a message can take. A send at the start of one attempt can be repeated at the end of the next, which
    /// matters only beyond the default timeout.
    /// </summary>
    private static TimeSpan GetRetryWindow(ServiceDefinition service, MessageOptionsAttribute? options)
    {
        var timeout = options?.Timeout ?? service.BackgroundTimeout;
        return MailRetries.ForMessages(service).With(options).Window + (timeout > ServiceDefinition.DefaultBackgroundTimeout ? 2 * timeout : default);
    }

    /// <summary>
    /// Returns the ID of a message that a running message sends. Like a nested call, the message has the same ID in each attempt if it
    /// has the same content. An ID without the content would drop a different message of a later attempt.
    /// </summary>
    private static Guid DeriveId(CallingRequest running, PendingMessage pending)
    {
        var (to, call) = (pending.Message.To, pending.Call);
        if (call.Deferral is { Name: Deferral.JobName } && !JobRows.IsGeneratedKey(to.Key))
        {
            return Guid.NewGuid(); // a chosen ID has its own rule, and a replacement must not lose its cancellation or its job
        }

        var content = JobKeys.HashCall(call.Method + call.Deferral?.Identity, call.Arguments, call.Context);
        return InboxItem.CreateId(to, ParsedRequestId.Parse(running.NextId(to.Service, to.Key, content)).CallName);
    }

    private sealed class Attempt(DurableKey key, CallingRequest running, TimeSpan retention) : MessageSends
    {
        public DurableKey Key => key;

        /// <summary>Derives the IDs.</summary>
        public CallingRequest Running => running;

        /// <summary>How long the inbox keeps a derived ID.</summary>
        public TimeSpan Retention => retention;
    }

    private sealed class DerivedIds(Attempt attempt) : SendIds(messageId: null, attempt.Retention, attempt: null)
    {
        public override bool CanBeDuplicate => true;

        /// <summary>An equal job gets the same key in each attempt. These keys are a stored format.</summary>
        public override ChooseJobKey CreateJobKeys() => (service, call, context) =>
        {
            var id = attempt.Running.NextId(service, key: null, JobKeys.HashCall(call.Method, call.Arguments, context));
            return JobKeys.Derive(ParsedRequestId.Parse(id).CallName);
        };

        public override InboxItem[] CreateItems(List<PendingMessage> recorded)
        {
            InboxItem[] items = [.. recorded.Select(pending => new InboxItem(DeriveId(attempt.Running, pending), attempt.Retention, [pending.Message]))];
            attempt.Add(items.Select(item => item.Id));
            return items;
        }

        public override void OnDuplicate(ExternalMessages external, OutgoingMessage message) =>
            external.GetLog(message).EqualSendDropped(attempt.Key.Service, attempt.Key.Key, message.To.Service, message.To.Key);
    }
}
