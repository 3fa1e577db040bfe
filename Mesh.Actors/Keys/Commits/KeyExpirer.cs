using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Applies a service's <c>expire-after</c> to the changes of one stored key. The caller commits the changes.</summary>
internal readonly struct KeyExpirer<T>(DurableKeyContext<T> context, WorkingCopySupport support)
    where T : class, new()
{
    /// <summary>The service's <c>expire-after</c>; zero if keys do not expire.</summary>
    private TimeSpan ExpireAfter => context.Served.Definition.ExpireAfter;

    /// <summary>Restarts the key's expiry period. Called before every commit.</summary>
    public void Renew(LoadedState<T> before, KeyChanges<T> changes)
    {
        var version = before.Version.Version + 1;
        var isDisabled = ExpireAfter == TimeSpan.Zero && changes.Expiry is null;
        var wasPostponedByCheck = changes.Expiry is not null && changes.Expiry != before.Metadata.Expiry;
        if (isDisabled || wasPostponedByCheck)
        {
            return;
        }

        changes.Expiry = CanExpire(changes) ? KeyExpiry.Renew(changes.Expiry, version, context.Clock.GetUtcNow(), ExpireAfter) : null;
    }

    /// <summary>Returns the changes that delete a key or move its expiry; null if no check is due.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<KeyChanges?> CheckAsync(LoadedState<T> loaded, StoreDeadline deadline)
    {
        var (key, now) = (loaded.Version.Key, context.Clock.GetUtcNow());
        if (loaded.Metadata.Expiry is not { } expiry || expiry.CheckAt > now || context.Settings.HoldsReminders)
        {
            return null;
        }

        var changes = loaded.BeginChanges(context.Service.Class, support);
        var step = CanExpire(changes) ? expiry.Evaluate(loaded.Version.Version, now, ExpireAfter) : ExpiryStep.Renew;
        if (step == ExpiryStep.Postpone)
        {
            changes.Expiry = expiry.Postpone(ExpireAfter);
        }
        else if (step == ExpiryStep.Delete
            && await context.Store.CountMailAsync(key, limit: 1, deadline.OrStopped).ConfigureAwait(false) == 0)
        {
            var (log, time) = (context.Log, ExpireAfter);
            changes.DeleteKey();
            changes.AfterCommit(context.Service.OnExpired);
            changes.AfterCommit(() => log.Of(key.Service).KeyExpired(key.Service, key.Key, time));
        }

        return changes;
    }

    private bool CanExpire(KeyChanges<T> changes) =>
        ExpireAfter > TimeSpan.Zero && !changes.IsEmpty && changes.Reminders.IsEmpty && !changes.KeepsActive
        && context.Service.MayExpire(changes.State);
}
