using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>Applies a service's <c>expire-after</c> to the changes of one stored key. The caller commits the changes.</summary>
/// <param name="service">Runs the key's requests.</param>
/// <param name="store">The node's store.</param>
/// <param name="expireAfter">The setting; zero if keys do not expire.</param>
internal readonly struct KeyExpirer(IKeyRequests service, NodeStore store, TimeSpan expireAfter)
{
    /// <summary>Restarts the key's expiry period. Called before every commit.</summary>
    public void Renew<T>(LoadedState<T> before, KeyChanges<T> changes)
        where T : class, new()
    {
        var version = before.Version.Version + 1;
        var isDisabled = expireAfter == TimeSpan.Zero && changes.Expiry is null;
        var wasPostponedByCheck = changes.Expiry is not null && changes.Expiry != before.Metadata.Expiry;
        if (isDisabled || wasPostponedByCheck)
        {
            return;
        }

        changes.Expiry = CanExpire(changes) ? KeyExpiry.Renew(changes.Expiry, version, store.Clock.GetUtcNow(), expireAfter) : null;
    }

    /// <summary>Returns the changes that delete a key or move its expiry; null if no check is due.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<KeyChanges<T>?> CheckAsync<T>(LoadedState<T> loaded, StoreDeadline deadline)
        where T : class, new()
    {
        var (key, now) = (loaded.Version.Key, store.Clock.GetUtcNow());
        if (loaded.Metadata.Expiry is not { } expiry || expiry.CheckAt > now || store.HoldsReminders)
        {
            return null;
        }

        var changes = loaded.BeginChanges(service.Class, store);
        var step = CanExpire(changes) ? expiry.Evaluate(loaded.Version.Version, now, expireAfter) : ExpiryStep.Renew;
        if (step == ExpiryStep.Postpone)
        {
            changes.Expiry = expiry.Postpone(expireAfter);
        }
        else if (step == ExpiryStep.Delete && await store.Store.CountMailAsync(key, most: 1, deadline.OrStopped).ConfigureAwait(false) == 0)
        {
            var (log, time) = (store.Log, expireAfter);
            changes.DeleteKey();
            changes.AfterCommit(service.OnExpired);
            changes.AfterCommit(() => log.Of(key.Service).KeyExpired(key.Service, key.Key, time));
        }

        return changes;
    }

    private bool CanExpire<T>(KeyChanges<T> changes)
        where T : class, new() =>
        expireAfter > TimeSpan.Zero && !changes.IsEmpty && changes.Reminders.IsEmpty && !changes.KeepsActive
        && service.MayExpire(changes.State);
}
