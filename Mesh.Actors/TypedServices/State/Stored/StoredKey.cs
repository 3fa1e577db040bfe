using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>A key that this node owns: its state as last committed, and the way to the next commit. Thread-safe.</summary>
internal sealed class StoredKey<T>(NodeStore store, DurableKey key, ServedKey served)
    where T : class, new()
{
    /// <summary>A key that is read twice within this time is claimed, so that it need not be read again.</summary>
    private static readonly TimeSpan UnclaimedReadWindow = TimeSpan.FromMinutes(1);

    private readonly FifoSemaphore _turn = store.Store.NewSemaphore(1); // one claim or commit at a time
    private volatile LoadedState<T>? _loaded; // null before the key is claimed, and when the last commit is in doubt
    private ClaimedKey? _unreadable; // the last claim, if it could not be read; guarded by _turn
    private volatile bool _hasCommitted;
    private volatile bool _isInDoubt; // the last commit may still be stored, until a claim prevents that
    private volatile KeyCommit? _underWay; // the commit in progress, if read-only methods must take it into account
    private long _began; // its start, in monotonic time
    private long _lastReadAt = -UnclaimedReadWindow.Ticks; // monotonic time
    private long _checks; // number of checks against the store; written under _turn
    private long _lastMatchingCheck; // the number of the last check that found memory and store equal

    /// <summary>The last committed state; null if <see cref="LoadAsync"/> has to find it out.</summary>
    public LoadedState<T>? Loaded =>
        // In this order: a commit sets the state before it ends.
        IsSettled && _loaded is { } loaded && loaded.LastCheck.HoldsAt(Now) ? loaded : null;

    /// <summary>Whether no commit is under way that others may have seen.</summary>
    private bool IsSettled => _underWay is not { } commit
        || ReadRules.MaySeeStateBefore(
            commit.MayBeSeen, commit.Sent.Count > 0, store.Clock.Monotonic() - new TimeSpan(Volatile.Read(ref _began)));

    private StoreCheck Now
    {
        get
        {
            var sharing = store.Sharing.Status;
            return new(store.Store.LostConnections, sharing.MustCompare ? null : served.Epoch) { SharingGeneration = sharing.Generation };
        }
    }

    /// <summary>
    /// Whether a state in memory was the last committed one at some moment since this call. A node whose clock was paused can't know that
    /// by itself.
    /// </summary>
    public ValueTask<bool> IsNewestAsync(LoadedState<T> loaded) =>
        served.NeedsConfirmation && loaded.LastCheck.HoldsAt(Now) ? ConfirmAsync(loaded) : new(loaded.LastCheck.HoldsAt(Now));

    /// <summary>Returns the last committed state, which may need a claim; null if the key is not served here any more.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    /// <exception cref="StoreRefusedException">The store can't have such a key.</exception>
    public async Task<LoadedState<T>?> LoadAsync(CancellationToken cancellationToken)
    {
        var checksBefore = Volatile.Read(ref _checks);
        await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_loaded is { } known && _lastMatchingCheck > checksBefore)
            {
                return known; // it was checked against the store after this request arrived
            }

            var check = _checks + 1;
            Volatile.Write(ref _checks, check);
            if (_loaded is { } newest && await IsNewestAsync(newest).ConfigureAwait(false))
            {
                _lastMatchingCheck = check;
                return newest;
            }

            var now = Now; // before the store is asked: the numbers may change meanwhile
            if (_loaded is { } loaded)
            {
                if (await store.Store.IsCurrentAsync(loaded.Version, cancellationToken).ConfigureAwait(false))
                {
                    _lastMatchingCheck = check;
                    return _loaded = loaded with { LastCheck = now };
                }

                _loaded = null;
            }

            await store.Sharing.WaitUntilClaimsAreAllowedAsync(cancellationToken).ConfigureAwait(false);
            if (!served.IsHere)
            {
                return null;
            }

            var claimed = await store.Store.ClaimAsync(key, cancellationToken).ConfigureAwait(false);
            _isInDoubt = false;
            store.OnReached();

            // Another node may answer for the key from memory until it is sure that it has lost it. Nothing may be stored or answered
            // before.
            if (await served.IsTakenAsync(cancellationToken).ConfigureAwait(false))
            {
                _lastMatchingCheck = check;
                _unreadable = claimed;
                _loaded = Read(claimed, now);
                _unreadable = null;
            }

            return _loaded;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Returns the last committed state for a read-only method. The first read for a while takes no claim: nothing is written or cached.
    /// </summary>
    /// <inheritdoc cref="LoadAsync"/>
    public async Task<LoadedState<T>?> ReadUnclaimedAsync(CancellationToken cancellationToken)
    {
        if (_underWay is not null)
        {
            return await LoadBesideAsync(cancellationToken).ConfigureAwait(false);
        }

        // A claim would fail the change that another cluster is making, so a client that polls could block all slow methods of the key.
        if (store.Sharing.Status.MustCompare && !_isInDoubt && served.Epoch is not null && key.Fault() is null)
        {
            return await ReadAsync(Now, cancellationToken).ConfigureAwait(false);
        }

        var now = store.Clock.Monotonic();
        var last = new TimeSpan(Interlocked.Exchange(ref _lastReadAt, now.Ticks));
        var check = Now;

        // Without an epoch others may answer from memory, or commit.
        if (_loaded is not null || _hasCommitted || now - last < UnclaimedReadWindow || check.Epoch is null || key.Fault() is not null
            || !store.TryBeginUnclaimedRead())
        {
            return await LoadAsync(cancellationToken).ConfigureAwait(false);
        }

        try
        {
            return await ReadAsync(check, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            store.EndUnclaimedRead();
        }
    }

    /// <summary>Stores what requests have changed, and the reply, together.</summary>
    /// <param name="before">What they began with.</param>
    /// <param name="changes">What they have changed.</param>
    /// <param name="commit">These changes as they are stored.</param>
    /// <param name="isBrief">See <see cref="StateStore.CommitAsync"/>.</param>
    /// <param name="cancellationToken">Ends the wait for a store that can't be reached, but no commit that has begun.</param>
    public async Task<CommitResult> CommitAsync(
        LoadedState<T> before, KeyChanges<T> changes, KeyCommit commit, bool isBrief, CancellationToken cancellationToken)
    {
        _hasCommitted = true;
        try
        {
            await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (StoreUnavailableException failure)
        {
            return new(CommitOutcome.Unavailable, failure.Message);
        }

        var (began, outcome) = (store.Clock.Monotonic(), CommitOutcome.InDoubt);
        Volatile.Write(ref _began, began.Ticks);
        _underWay = store.ReadsAwaitCommits ? commit : null;
        try
        {
            var result = await store.Store.CommitAsync(commit, cancellationToken, isBrief).ConfigureAwait(false);
            outcome = result.Outcome;
            store.OnCommitted(key.Service, result, store.Clock.Monotonic() - began, commit.Bytes);
            store.Warnings?.OnCommitted(commit, result);
            return result;
        }
        finally
        {
            _loaded = outcome switch
            {
                CommitOutcome.Committed => before.Apply(changes),
                CommitOutcome.Refused or CommitOutcome.Unavailable => _loaded,
                _ => null,
            };
            _isInDoubt |= outcome == CommitOutcome.InDoubt;
            _underWay = null;
            _turn.Release();
        }
    }

    /// <summary>Whether a state is the last committed one in the store.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public Task<bool> IsStoredAsync(LoadedState<T> loaded, CancellationToken cancellationToken) => store.Store.IsCurrentAsync(loaded.Version, cancellationToken);

    /// <summary>Checks whether another writer has changed the key. If so, the next request loads it again.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_loaded is { } loaded && !await store.Store.IsCurrentAsync(loaded.Version, cancellationToken).ConfigureAwait(false))
            {
                _loaded = null;
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Postpones the wake-up of an unreadable key whose reminders are due: another version may be able to read it later.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task PauseUnreadableAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_unreadable is { Stored: { } stored, Claim: var claim } && stored.Wake <= now)
            {
                _unreadable = null; // the next mailbox turn claims it again
                var commit = new KeyCommit
                {
                    Before = new(key, claim, stored.Version),
                    Shape = stored.Shape,
                    State = stored.State,
                    Reminders = stored.Reminders,
                    UncountedBytes = stored.Reminders?.Length ?? 0, // unparsed, so the size of their retry counts is unknown
                    Wake = now + MailRules.VersionPause,
                };
                await store.Store.CommitAsync(commit, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Removes what the store has of a key that holds nothing.</summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (_loaded is not { IsEmpty: true } loaded)
        {
            return;
        }

        try
        {
            await store.Store.ReleaseAsync(loaded.Version, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreUnavailableException)
        {
            // An empty row stays. The key's next owner removes it.
        }
    }

    private async ValueTask<bool> ConfirmAsync(LoadedState<T> loaded) =>
        await served.ConfirmAsync().ConfigureAwait(false) && loaded.LastCheck.HoldsAt(Now);

    /// <summary>
    /// Returns the last committed state while a commit is under way: it waits for that, but not for long, and then asks the store.
    /// </summary>
    private async Task<LoadedState<T>?> LoadBesideAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadRules.LongCommit, store.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await LoadAsync(either.Token).ConfigureAwait(false);
        }
        catch (StoreUnavailableException) when (!cancellationToken.IsCancellationRequested)
        {
            var check = Now;

            // Without an epoch others may commit.
            return await (check.Epoch is null ? LoadAsync(cancellationToken) : ReadAsync(check, cancellationToken)).ConfigureAwait(false);
        }
    }

    /// <summary>Reads the stored state without a claim, concurrently with a commit.</summary>
    private async Task<LoadedState<T>?> ReadAsync(StoreCheck check, CancellationToken cancellationToken)
    {
        var stored = await store.Store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        store.OnReached();
        return served.IsHere ? Read(new ClaimedKey(0, stored), check) : null;
    }

    private LoadedState<T> Read(ClaimedKey claimed, in StoreCheck check)
    {
        var read = LoadedState<T>.Of(key, claimed, check, () => store.HasNewerVersionOf(key.Service), store.Json);
        if (read.State.Misfit is { } why)
        {
            store.Log.Of($"{key.Service} misfit").StateUnreadable(key.Service, why);
        }

        if (read.State.JsonWithUnknownMembers is { } json)
        {
            store.Warnings?.OnUnknownMembers(key, json, store.Json.TypeOf<T>());
        }

        return read;
    }

    private async Task TakeTurnAsync(CancellationToken cancellationToken)
    {
        if (!await _turn.TakeAsync(cancellationToken).ConfigureAwait(false))
        {
            throw new StoreUnavailableException($"{key} waits for the store, which does not answer.");
        }
    }
}
