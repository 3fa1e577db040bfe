using Mesh.Configuration;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Decides whether the state that a key's owner has in memory is current for a request. Thread-safe.</summary>
/// <remarks>
/// With seeds, the node's lease proves that state is current. In replica mode, any node may have written the key, so only a commit or a
/// comparison with the key's row proves it.
/// </remarks>
internal readonly struct CurrentState<TState>(DurableKeyContext<TState> context)
    where TState : class, new()
{
    /// <summary>Whether a method may have run on stale state, so that an outcome without a commit counts only after a check.</summary>
    public bool MayRunOnStaleState => !TrustsLease;

    /// <summary>Whether a read would be answered from memory, once the voters have confirmed the lease.</summary>
    public bool AnswersFromMemory => TrustsLease && Key.Loaded is not null;

    private bool TrustsLease => context.Settings.TrustsLease;

    private StoredKey<TState> Key => context.StoredKey;

    private StaleReads StaleReads => TrustsLease ? StaleReads.Never : context.Served.Definition.StaleReads;

    /// <summary>Returns the state in memory if a read may use it without asking the store or the voters; otherwise null.</summary>
    public LoadedState<TState>? FindForRead(in Request request)
    {
        if (TrustsLease)
        {
            return request.IsConfirmed || !context.Served.NeedsConfirmation ? Key.Loaded : null;
        }

        var mayBeStale = StaleReads == StaleReads.Always || (StaleReads == StaleReads.DuringOutage && context.StoreMayBeLost);
        return mayBeStale ? FindRecent() : null;
    }

    /// <summary>Returns the state for a read, after the store or the voters have confirmed it. Without a state, the read gets the rejection.</summary>
    public ValueTask<(LoadedState<TState>? Loaded, Reply Rejection)> LoadForReadAsync(in Request request, StoreDeadline deadline) =>
        StaleReads == StaleReads.DuringOutage && FindRecent() is not null
            ? LoadOrFindRecentAsync(request, deadline)
            : context.LoadAsync(request, deadline);

    /// <summary>Returns whether the lease proves that a state was current at some moment after a request arrived.</summary>
    public ValueTask<bool> IsProvenByLeaseAsync(in Request request, LoadedState<TState> loaded) =>
        request.IsConfirmed && TrustsLease ? new(true) : Key.IsNewestAsync(loaded);

    /// <summary>Returns whether a state was current at some moment after a request arrived. Asks the store if the lease is no proof.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async ValueTask<bool> VerifyAsync(Request request, LoadedState<TState> loaded, StoreDeadline deadline) =>
        await IsProvenByLeaseAsync(request, loaded).ConfigureAwait(false) || await Key.IsStoredAsync(loaded, deadline.Token).ConfigureAwait(false);

    private LoadedState<TState>? FindRecent() => Key.FindConfirmedWithin(context.Served.Definition.MaxStaleness);

    /// <summary>Loads the key, or returns its recent state if the store does not answer soon. A health check notices an outage later.</summary>
    private async ValueTask<(LoadedState<TState>? Loaded, Reply Rejection)> LoadOrFindRecentAsync(Request request, StoreDeadline deadline)
    {
        using (var shortDeadline = new StoreDeadline(context.Clock, ReadRules.GetFirstWait(request.TimeLeft), context.Stopping))
        {
            var (loaded, rejection) = await context.LoadAsync(request, shortDeadline).ConfigureAwait(false);
            if ((loaded ?? (rejection.Reason == Reason.StoreUnavailable ? FindRecent() : null)) is { } found)
            {
                return (found, default);
            }
        }

        return await context.LoadAsync(request, deadline).ConfigureAwait(false);
    }
}
