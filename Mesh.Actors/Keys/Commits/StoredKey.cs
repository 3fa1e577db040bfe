using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Claims, loads and commits one key that this node owns, and caches its last committed state. Thread-safe.</summary>
internal sealed class StoredKey<T>(DurableKey key, ServedKey served, StoredKeySupport support)
    where T : class, new()
{
    /// <summary>A key that is read twice within this time is claimed, so that further reads come from memory.</summary>
    private static readonly TimeSpan UnclaimedReadWindow = TimeSpan.FromMinutes(1);

    private readonly FifoSemaphore _storeLock = support.Connection.Store.NewSemaphore(1); // allows one claim or commit at a time
    private volatile LoadedState<T>? _loaded; // null before the key is claimed, and when the last commit is in doubt
    private ClaimedKey? _unreadableClaim; // the last claim, if it could not be read; guarded by _storeLock
    private volatile bool _hasCommitted;
    private volatile bool _isInDoubt; // the last commit may still be stored, until a claim prevents that
    private volatile KeyCommit? _commitInProgress; // the commit in progress, if read-only methods must take it into account
    private int _loadCount; // guarded by _storeLock
    private long _commitStartedAt; // monotonic time
    private long _lastReadAt = -UnclaimedReadWindow.Ticks; // monotonic time
    private long _confirmedAt; // monotonic time at which _loaded was last known to be current
    private long _checkCount; // number of checks against the store; written under _storeLock
    private long _lastMatchingCheck; // the number of the last check that found memory and store equal

    /// <inheritdoc cref="DurableKeyContext{TState}.UsesTables"/>
    public bool UsesTables { private get; init; }

    /// <summary>Whether a transaction of the key can hold a connection of a pooler for which Mesh's own statements wait.</summary>
    public bool SharesPooler => UsesTables && Store.ApplicationTables is { IsPooled: true };

    /// <summary>The last committed state; null if <see cref="LoadAsync"/> must get or verify it first.</summary>
    public LoadedState<T>? Loaded =>
        // Read in this order, because a commit sets the state before it clears _commitInProgress.
        IsSettled && _loaded is { } loaded && loaded.LastCheck.HoldsAt(CurrentCheck) ? loaded : null;

    /// <summary>The state that this node has last loaded or committed, without a check that it is current; null if there is none.</summary>
    public LoadedState<T>? LastKnown => _loaded;

    /// <summary>The stored size of the state that this node has last loaded or committed.</summary>
    public int StateBytes { get; private set; }

    private StateStore Store => support.Connection.Store;

    private StoreSharing Sharing => support.Connection.Sharing;

    private bool MayReadByComparison => !support.Settings.TrustsLease && !Sharing.Status.MustCompare;

    /// <summary>Whether no commit is in progress whose effects other keys or callers may already have seen.</summary>
    private bool IsSettled => _commitInProgress is not { } commit
        || ReadRules.MaySeeStateBefore(
            commit.MayBeSeen,
            commit.Sent.Count > 0 || commit.Transaction is not null,
            support.Clock.Monotonic() - new TimeSpan(Volatile.Read(ref _commitStartedAt)));

    private StoreCheck CurrentCheck
    {
        get
        {
            var sharing = Sharing.Status;
            return new(Store.LostConnections, sharing.MustCompare ? null : served.Epoch)
            {
                SharingGeneration = sharing.Generation,
            };
        }
    }

    /// <summary>
    /// Returns whether a state in memory was the last committed state at some moment after this call. This may need a confirmation from
    /// other nodes, because a node cannot detect that its own clock was paused.
    /// </summary>
    public ValueTask<bool> IsNewestAsync(LoadedState<T> loaded)
    {
        if (!support.Settings.TrustsLease || !loaded.LastCheck.HoldsAt(CurrentCheck))
        {
            return new(false);
        }

        return served.NeedsConfirmation ? ConfirmAsync(loaded) : new(true);
    }

    /// <summary>Returns the state in memory if the store has confirmed it within a time; otherwise null. The state may be stale.</summary>
    public LoadedState<T>? FindConfirmedWithin(TimeSpan maxAge) =>
        support.Clock.Monotonic().Ticks - Volatile.Read(ref _confirmedAt) < maxAge.Ticks ? _loaded : null;

    /// <summary>Returns the last committed state, and claims the key if necessary; null if this node has lost the key.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    /// <exception cref="StoreRefusedException">The store does not accept the key.</exception>
    public async Task<LoadedState<T>?> LoadAsync(CancellationToken cancellationToken, TakeOffer? firstBatch = null)
    {
        var checksBefore = support.Safeguards.IsOn(Safeguard.CompareAfterArrival) ? Volatile.Read(ref _checkCount) : _lastMatchingCheck;
        await LockAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_loaded is { } known && _lastMatchingCheck > checksBefore)
            {
                return known; // it was checked against the store after this request arrived
            }

            var check = _checkCount + 1;
            Volatile.Write(ref _checkCount, check);
            if (_loaded is { } newest && await IsNewestAsync(newest).ConfigureAwait(false))
            {
                _lastMatchingCheck = check;
                return newest;
            }

            var now = CurrentCheck; // read before the store is asked, because the conditions may change meanwhile
            var askedAt = support.Clock.Monotonic().Ticks;
            if (_loaded is { } loaded)
            {
                if (await CompareAsync(loaded, cancellationToken).ConfigureAwait(false))
                {
                    _lastMatchingCheck = check;
                    Volatile.Write(ref _confirmedAt, askedAt);
                    return _loaded = loaded with { LastCheck = now };
                }

                _loaded = null;
            }

            await Sharing.WaitUntilClaimsAreAllowedAsync(cancellationToken).ConfigureAwait(false);
            if (await TryClaimAsync(firstBatch, cancellationToken).ConfigureAwait(false) is not { } claimed)
            {
                return null;
            }

            _isInDoubt = false;
            support.Health.OnReached();

            // The previous owner may answer from memory until it knows that it has lost the key. Until then, this node must not commit
            // or answer.
            if (await served.IsTakenAsync(cancellationToken).ConfigureAwait(false))
            {
                _lastMatchingCheck = check;
                _unreadableClaim = claimed;
                _loaded = support.Parser.Parse<T>(key, claimed, now) with { LoadNumber = ++_loadCount };
                _unreadableClaim = null;
                StateBytes = claimed.Stored?.State?.Length ?? 0;
                Volatile.Write(ref _confirmedAt, askedAt);
            }

            return _loaded;
        }
        finally
        {
            _storeLock.Release();
        }
    }

    /// <summary>Returns the last committed state for a read-only method.</summary>
    /// <inheritdoc cref="LoadAsync"/>
    public Task<LoadedState<T>?> LoadForReadAsync(CancellationToken cancellationToken)
    {
        var facts = new ReadFacts(
            IsValidKey: key.Validate() is null,
            served.IsHeldElsewhere,
            IsStoreSlow: support.Health.IsSlow && MayReadByComparison,
            IsCommitting: _commitInProgress is not null,
            MayBelongToOtherCluster:
                Sharing.Status.MustCompare && !_isInDoubt && served.Epoch is not null && support.Safeguards.IsOn(Safeguard.ReadWithoutClaim));
        return ReadRules.ChooseSource(facts) switch
        {
            ReadSource.RowWithoutClaim => ReadAsync(CurrentCheck, cancellationToken),
            ReadSource.SharedStatements => ReadFromSlowStoreAsync(cancellationToken),
            ReadSource.AfterCommit => LoadDuringCommitAsync(cancellationToken),
            _ => ReadAsOwnerAsync(cancellationToken),
        };
    }

    /// <summary>Commits changes to the store, and updates the cached state.</summary>
    /// <param name="before">The state from which the changes began.</param>
    /// <param name="changes">The changes.</param>
    /// <param name="commit">The changes in their stored form.</param>
    /// <param name="isBrief">See <see cref="StateStore.CommitAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for an unreachable store. It does not cancel a commit that has started.</param>
    public async Task<CommitResult> CommitAsync(
        LoadedState<T> before, KeyChanges<T> changes, KeyCommit commit, bool isBrief, CancellationToken cancellationToken)
    {
        _hasCommitted = true;
        try
        {
            await LockAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (StoreUnavailableException exception)
        {
            return new(CommitOutcome.Unavailable, exception.Message);
        }

        var (startedAt, outcome) = (support.Clock.Monotonic(), CommitOutcome.InDoubt);
        Volatile.Write(ref _commitStartedAt, startedAt.Ticks);
        _commitInProgress = support.Safeguards.IsOn(Safeguard.ReadsAwaitCommits) ? commit : null;
        try
        {
            var result = await Store.CommitAsync(commit, cancellationToken, isBrief).ConfigureAwait(false);
            outcome = result.Outcome;
            support.Health.OnCommitted(key.Service, result, support.Clock.Monotonic() - startedAt, commit.Bytes);
            support.Warnings.OnCommitted(commit, result);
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
            if (outcome == CommitOutcome.Committed)
            {
                StateBytes = commit.State?.Length ?? 0;
                Volatile.Write(ref _confirmedAt, startedAt.Ticks);
            }

            _isInDoubt |= outcome == CommitOutcome.InDoubt;
            _commitInProgress = null;
            _storeLock.Release();
        }
    }

    /// <summary>Asks the store whether a state is still the last committed state. If it is not, the next request loads the key again.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<bool> IsStoredAsync(LoadedState<T> loaded, CancellationToken cancellationToken)
    {
        if (await CompareAsync(loaded, cancellationToken).ConfigureAwait(false))
        {
            return true;
        }

        await RefreshAsync(cancellationToken).ConfigureAwait(false);
        return false;
    }

    /// <summary>Checks whether another writer has changed the key. If so, the next request loads it again.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        await LockAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_loaded is { } loaded && !await CompareAsync(loaded, cancellationToken).ConfigureAwait(false))
            {
                _loaded = null;
            }
        }
        finally
        {
            _storeLock.Release();
        }
    }

    /// <summary>Postpones the wake-up of an unreadable key whose reminders are due: another version may be able to read it later.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task PauseUnreadableAsync(DateTimeOffset now, TimeSpan pause, CancellationToken cancellationToken)
    {
        await LockAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_unreadableClaim is { Stored: { } stored, Claim: var claim } && stored.Wake <= now)
            {
                _unreadableClaim = null; // the next mailbox turn claims it again
                var commit = new KeyCommit
                {
                    Before = new(key, claim, stored.Version),
                    Shape = stored.Shape,
                    State = stored.State,
                    Reminders = stored.Reminders,
                    UncountedBytes = stored.Reminders?.Length ?? 0, // unparsed, so the size of their retry counts is unknown
                    Wake = now + pause,
                };
                await Store.CommitAsync(commit, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            _storeLock.Release();
        }
    }

    /// <summary>Queues the removal of the key's row if the key is empty. The key's next claim can come before or after that.</summary>
    public void Release()
    {
        if (_loaded is { IsEmpty: true } loaded)
        {
            _ = Store.ReleaseAsync(loaded.Version, CancellationToken.None);
        }
    }

    /// <summary>Returns null if this node may not claim the key.</summary>
    private async ValueTask<ClaimedKey?> TryClaimAsync(TakeOffer? firstBatch, CancellationToken cancellationToken)
    {
        served.BeginClaim();
        try
        {
            if (!served.IsHere || served.IsHeldElsewhere)
            {
                return null;
            }

            return await Store.ClaimAsync(key, cancellationToken, served.IsOwner ? firstBatch : null).ConfigureAwait(false);
        }
        finally
        {
            served.EndClaim();
        }
    }

    private Task<bool> CompareAsync(LoadedState<T> loaded, CancellationToken cancellationToken) =>
        support.Authority.IsCurrentAsync(loaded.Version, cancellationToken);

    private async ValueTask<bool> ConfirmAsync(LoadedState<T> loaded) =>
        await served.ConfirmAsync().ConfigureAwait(false) && loaded.LastCheck.HoldsAt(CurrentCheck);

    /// <summary>Compares or loads the key. An occasional read takes no claim, so nothing is written or cached.</summary>
    private async Task<LoadedState<T>?> ReadAsOwnerAsync(CancellationToken cancellationToken)
    {
        // Compare without the lock. A commit waits for the lock, and its transaction may hold the connection that the comparison needs.
        var now = support.Clock.Monotonic();
        if (SharesPooler && !support.Settings.TrustsLease && Loaded is { } known
            && await CompareAsync(known, cancellationToken).ConfigureAwait(false))
        {
            Volatile.Write(ref _confirmedAt, now.Ticks);
            return known;
        }

        var last = new TimeSpan(Interlocked.Exchange(ref _lastReadAt, now.Ticks));
        var check = CurrentCheck;

        // Without an epoch, other nodes may answer from memory or commit.
        if (_loaded is not null || _hasCommitted || now - last < UnclaimedReadWindow || check.Epoch is null || key.Validate() is not null
            || !support.UnclaimedReads.TryBegin())
        {
            return await LoadAsync(cancellationToken).ConfigureAwait(false);
        }

        try
        {
            return await ReadAsync(check, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            support.UnclaimedReads.End();
        }
    }

    /// <summary>
    /// Returns the last committed state during a commit. Waits briefly for the commit to end, and otherwise reads from the store.
    /// </summary>
    private async Task<LoadedState<T>?> LoadDuringCommitAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadRules.LongCommit, support.Clock);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await LoadAsync(linked.Token).ConfigureAwait(false);
        }
        catch (StoreUnavailableException) when (!cancellationToken.IsCancellationRequested)
        {
            if (support.Health.MayBeSlow && MayReadByComparison)
            {
                return await ReadFromSlowStoreAsync(cancellationToken).ConfigureAwait(false);
            }

            var check = CurrentCheck;

            // Without an epoch, other nodes may commit.
            return await (check.Epoch is null ? LoadAsync(cancellationToken) : ReadAsync(check, cancellationToken)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns the last committed state without delaying the key's next commit. Uses only statements that many keys share, because
    /// separate reads cannot keep up with a slow store.
    /// </summary>
    private async Task<LoadedState<T>?> ReadFromSlowStoreAsync(CancellationToken cancellationToken)
    {
        var arrivedAt = support.Clock.Monotonic().Ticks;
        var (known, _) = await GetSettledAsync(cancellationToken).ConfigureAwait(false);
        if (known is not null && await CompareAsync(known, cancellationToken).ConfigureAwait(false))
        {
            Volatile.Write(ref _confirmedAt, arrivedAt);
            return known;
        }

        // A commit may have overtaken the comparison. If that commit began after this read, its success is as good as a comparison.
        var (latest, confirmedAt) = await GetSettledAsync(cancellationToken).ConfigureAwait(false);
        return latest is not null && confirmedAt > arrivedAt ? latest : await LoadAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the claim or commit in progress, and returns the state in memory with the time of its last confirmation.</summary>
    private async Task<(LoadedState<T>? State, long ConfirmedAt)> GetSettledAsync(CancellationToken cancellationToken)
    {
        await LockAsync(cancellationToken).ConfigureAwait(false);
        var settled = (_loaded, Volatile.Read(ref _confirmedAt));
        _storeLock.Release();
        return settled;
    }

    /// <summary>Reads the stored state without a claim, concurrently with a commit.</summary>
    private async Task<LoadedState<T>?> ReadAsync(StoreCheck check, CancellationToken cancellationToken)
    {
        var stored = await support.Authority.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        support.Health.OnReached();
        return served.IsHere ? support.Parser.Parse<T>(key, new ClaimedKey(0, stored), check) : null;
    }

    private async Task LockAsync(CancellationToken cancellationToken)
    {
        if (!await _storeLock.TakeAsync(cancellationToken).ConfigureAwait(false))
        {
            throw new StoreUnavailableException($"Timed out while {key} was waiting for the store.");
        }
    }
}
