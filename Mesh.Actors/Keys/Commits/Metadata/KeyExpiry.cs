namespace Mesh.Keys;

/// <summary>Records when a stored key last changed, so that it can be deleted after <c>expire-after</c>. Pure.</summary>
/// <param name="ChangedAt">The time of the last change.</param>
/// <param name="Version">
/// The key's version at which <paramref name="ChangedAt"/> is known to be right. Another version means that the key was changed by a writer
/// that does not record the time, such as an import.
/// </param>
/// <param name="CheckAt">
/// When to wake the key. Changes do not move this time, because it is indexed in the store: the check moves it instead.
/// </param>
internal sealed record KeyExpiry(DateTimeOffset ChangedAt, long Version, DateTimeOffset CheckAt)
{
    /// <summary>Returns the record for a commit that changes a key.</summary>
    /// <param name="before">The previous record; null for none.</param>
    /// <param name="version">The key's version after the commit.</param>
    /// <param name="now">The current time.</param>
    /// <param name="expireAfter">The service's setting.</param>
    public static KeyExpiry Renew(KeyExpiry? before, long version, DateTimeOffset now, TimeSpan expireAfter)
    {
        var changedAt = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds()); // the precision of the databases
        var expiresAt = changedAt + expireAfter;
        return new(changedAt, version, before is not null && before.CheckAt > now && before.CheckAt < expiresAt ? before.CheckAt : expiresAt);
    }

    /// <summary>Decides what to do when <see cref="CheckAt"/> has come.</summary>
    /// <param name="version">The key's current version.</param>
    /// <param name="now">The current time.</param>
    /// <param name="expireAfter">The service's current setting, which may differ from the setting at the last change.</param>
    public ExpiryStep Evaluate(long version, DateTimeOffset now, TimeSpan expireAfter)
    {
        if (expireAfter == TimeSpan.Zero || version != Version)
        {
            return ExpiryStep.Renew;
        }

        return ChangedAt + expireAfter <= now ? ExpiryStep.Delete : ExpiryStep.Postpone;
    }

    /// <summary>Returns the record for the commit of <see cref="ExpiryStep.Postpone"/>.</summary>
    public KeyExpiry Postpone(TimeSpan expireAfter) => this with { Version = Version + 1, CheckAt = ChangedAt + expireAfter };
}

/// <summary>What to do with a key whose expiry is checked.</summary>
internal enum ExpiryStep
{
    /// <summary>Treat the key as just changed. That removes the record if the service does not expire keys.</summary>
    Renew,

    /// <summary>The key has changed since the check was scheduled: check again later.</summary>
    Postpone,

    Delete,
}
