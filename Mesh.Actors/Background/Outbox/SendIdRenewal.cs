using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Keeps the message IDs that a message to a stateless service has sent with in the inbox, until the message's next attempt.</summary>
internal static class SendIdRenewal
{
    /// <summary>Bounds the IDs that are stored with a failed message.</summary>
    private const int MaxStoredIds = 1_000;

    /// <summary>Renews the IDs if the attempt has asked for a later try. Returns the failure with the IDs that must be stored.</summary>
    public static async Task<DeliveryFailure> EndFailedAsync(
        IAttemptScope context, WorkRow message, MessageSends attempt, DeliveryFailure failure)
    {
        // This try may have ended before it has reached the sends of earlier tries.
        Guid[] ids = [.. (message.Error?.SentIds ?? []).Union(attempt.Ids)];
        if (ids.Length == 0)
        {
            return failure;
        }

        if (ids.Length > MaxStoredIds || attempt.HasOverflowed)
        {
            WarnOfExpiry(context, $"the message has sent with more than {MaxStoredIds} IDs");
        }

        if (failure.RetryAfter is { } delay)
        {
            await RenewAsync(context, ids, delay).ConfigureAwait(false);
        }

        return failure with { SentIds = [.. ids.Take(MaxStoredIds)] };
    }

    private static async Task RenewAsync(IAttemptScope context, Guid[] ids, TimeSpan delay)
    {
        try
        {
            using var deadline = context.CreateDeadline(BackgroundTimeouts.Commit);
            var longestDelay = delay * (100 + RetryJitter.MaxPercent) / 100;
            await context.Store.RenewInboxIdsAsync(ids, longestDelay + context.Settings.InboxRetention, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            WarnOfExpiry(context, exception.Message.TrimEnd('.'));
        }
    }

    private static void WarnOfExpiry(IAttemptScope context, string why) =>
        context.Log.Of($"{context.Key.Service} send IDs").SendIdsMayExpire(context.Key.Service, context.Key.Key, why);
}
