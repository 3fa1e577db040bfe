using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Persistence;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.MailDelivery;

/// <summary>
/// What happens to the sends of work that is retried. Every send is delivered, unless the inbox still has its message ID. For a message to
/// a stateless service, the inbox keeps those IDs until the message's next attempt.
/// </summary>
internal class RepeatedSendRule
{
    /// <summary>Bounds the IDs that are stored with a failed message.</summary>
    private const int MaxStoredIds = 1_000;

    private static readonly RepeatedSendRule Deliver = new();
    private static readonly RepeatedSendRule Guess = new GuessingSendRule();

    /// <summary>Returns the rule that a service's <c>repeated-sends</c> selects.</summary>
    public static RepeatedSendRule Get(ServiceDefinition service) => service.RepeatedSends == RepeatedSends.Deliver ? Deliver : Guess;

    /// <summary>Returns the object that collects the sends of one attempt of a message to a stateless service.</summary>
    public virtual MessageSends Begin(DurableKey key, ServiceDefinition service, string callId, MessageOptionsAttribute? options) => new();

    /// <summary>Returns the IDs for one send of that attempt.</summary>
    /// <param name="attempt">What <see cref="Begin"/> has returned.</param>
    /// <param name="messageId">The send's message ID; null for none.</param>
    /// <param name="retention">How long the inbox keeps a message ID.</param>
    /// <param name="isInScope">Whether the send joins a <c>TransactionScope</c>.</param>
    public virtual SendIds CreateIds(MessageSends attempt, string? messageId, TimeSpan retention, bool isInScope) => new(messageId, retention, attempt);

    /// <summary>Called after a send without a message ID, while a message, a reminder or a step of a key is being retried.</summary>
    public virtual void OnSentInRetry(ExternalMessages external, DurableKey retried, SendResult result)
    {
    }

    /// <summary>Renews the IDs if the attempt has asked for a later try. Returns the failure with the IDs that must be stored.</summary>
    public virtual async Task<DeliveryFailure> EndFailedAsync<TState>(
        DurableKeyContext<TState> context, DecodedMessage message, MessageSends attempt, DeliveryFailure failure)
        where TState : class, new()
    {
        // This try may have ended before it has reached the sends of earlier tries.
        Guid[] ids = [.. (message.Error?.SentIds ?? []).Union(attempt.Ids)];
        if (ids.Length > MaxStoredIds || attempt.HasOverflowed)
        {
            WarnOfExpiry(context, $"the message has sent with more than {MaxStoredIds} IDs");
        }

        await RenewAsync(context, ids, context.Settings.InboxRetention, failure).ConfigureAwait(false);
        return ids.Length == 0 ? failure : failure with { SentIds = [.. ids.Take(MaxStoredIds)] };
    }

    /// <summary>Keeps IDs in the inbox until a time after the later try that a failure asks for, if it asks for one.</summary>
    protected static async Task RenewAsync<TState>(DurableKeyContext<TState> context, Guid[] ids, TimeSpan afterTry, DeliveryFailure failure)
        where TState : class, new()
    {
        if (ids.Length == 0 || failure.RetryAfter is not { } delay)
        {
            return;
        }

        try
        {
            using var deadline = context.CreateDeadline(BackgroundTimeouts.Commit);
            var longestDelay = delay * (100 + RetryJitter.MaxPercent) / 100;
            await context.Store.RenewInboxIdsAsync(ids, longestDelay + afterTry, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            WarnOfExpiry(context, exception.Message.TrimEnd('.'));
        }
    }

    private static void WarnOfExpiry<TState>(DurableKeyContext<TState> context, string why)
        where TState : class, new() =>
        context.Log.Of($"{context.Key.Service} send IDs").SendIdsMayExpire(context.Key.Service, context.Key.Key, why);
}
