using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Persistence;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.MailDelivery;

/// <summary>Makes the inbox remember the sends of a message to a stateless service until the message's next attempt.</summary>
internal static class SendMemory
{
    /// <summary>Bounds the IDs that are stored with a failed message.</summary>
    private const int MaxStoredIds = 1_000;

    /// <summary>How long a derived ID outlasts the automatic retries. With a longer time, the inbox would fill up.</summary>
    private static readonly TimeSpan DerivedIdMargin = TimeSpan.FromHours(1);

    /// <summary>Returns the object that collects the sends of an attempt.</summary>
    public static MessageSends Begin(DurableKey key, ServiceDefinition service, BackgroundCall call) => new()
    {
        Names = service.RepeatedSends == RepeatedSends.Deliver ? null : new(key.Service, key.Key, mayHaveRun: true, call.Id, run: 0),
        DerivedRetention = DerivedIdMargin + GetRetryWindow(service, call.Options),
    };

    /// <summary>Renews the IDs if the attempt has asked for a later try. Returns the failure with the IDs that must be stored.</summary>
    public static async Task<DeliveryFailure> EndFailedAsync<TState>(
        DurableKeyContext<TState> context, DecodedMessage message, MessageSends sends, DeliveryFailure failure)
        where TState : class, new()
    {
        var delay = failure.RetryAfter * (100 + RetryJitter.MaxPercent) / 100;
        if (sends.Names is not null)
        {
            // Later tries may be postponed before they reach these sends, so one renewal covers all tries that use no attempt.
            if (delay is not null)
            {
                await RenewAsync(context, [.. sends.Ids], sends.DerivedRetention + RetryLaterRules.FreeTime + delay.Value).ConfigureAwait(false);
            }

            return failure;
        }

        // This try may have ended before it has reached the sends of earlier tries.
        Guid[] ids = [.. (message.Error?.SentIds ?? []).Union(sends.Ids)];
        if (ids.Length > MaxStoredIds || sends.HasOverflowed)
        {
            WarnOfExpiry(context, $"the message has sent with more than {MaxStoredIds} IDs");
        }

        if (delay is not null)
        {
            await RenewAsync(context, ids, context.Settings.InboxRetention + delay.Value).ConfigureAwait(false);
        }

        return ids.Length == 0 ? failure : failure with { SentIds = [.. ids.Take(MaxStoredIds)] };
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

    private static async Task RenewAsync<TState>(DurableKeyContext<TState> context, Guid[] ids, TimeSpan retention)
        where TState : class, new()
    {
        if (ids.Length == 0)
        {
            return;
        }

        try
        {
            using var deadline = context.CreateDeadline(BackgroundTimeouts.Commit);
            await context.Store.RenewInboxIdsAsync(ids, retention, deadline.Token).ConfigureAwait(false);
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
