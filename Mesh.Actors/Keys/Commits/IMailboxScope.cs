using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>What a mailbox turn needs from its key: it loads the key, runs attempts, and commits their changes.</summary>
/// <remarks>The methods accept only the data and the working copies that the same scope has returned.</remarks>
internal interface IMailboxScope : IAttemptScope
{
    /// <summary>Whether this cluster runs the key's messages and reminders. If not, another cluster on the same store runs them.</summary>
    bool RunsMail { get; }

    /// <inheritdoc cref="PauseGate.HoldsMail"/>
    bool IsPaused { get; }

    Safeguards Safeguards { get; }

    /// <summary>The longest time that the method of a message or a reminder may take.</summary>
    TimeSpan LongestTimeout { get; }

    /// <inheritdoc cref="StoredKey{T}.Loaded"/>
    LoadedState? Loaded { get; }

    /// <inheritdoc cref="StoredKey{T}.LastKnown"/>
    LoadedState? LastKnown { get; }

    /// <inheritdoc cref="CurrentState{TState}.MayRunOnStaleState"/>
    bool MayRunOnStaleState { get; }

    /// <summary>Returns the committed state for a request. If the state is null, the request must not run and gets the rejection.</summary>
    /// <exception cref="IncompatibleStateException">The key's stored reminders cannot be read.</exception>
    ValueTask<(LoadedState? Loaded, Reply Rejection)> LoadAsync(Request request, StoreDeadline deadline, TakeOffer? firstBatch = null);

    /// <summary>Returns a working copy of the committed state.</summary>
    KeyChanges BeginChanges(LoadedState loaded);

    /// <inheritdoc cref="KeyCommitter{TState}.CommitBackgroundAsync"/>
    Task<CommitResult> CommitAsync(LoadedState before, KeyChanges changes, CommitOutcome outcomeIfMailboxFull, TakeOffer? nextBatch = null);

    /// <inheritdoc cref="KeyCommitter{TState}.IsHeldUpAsync"/>
    Task<bool> IsHeldUpAsync(IEnumerable<DurableKey> keys, StoreDeadline deadline);

    /// <inheritdoc cref="KeyExpirer{T}.CheckAsync"/>
    Task<KeyChanges?> CheckExpiryAsync(LoadedState loaded, StoreDeadline deadline);

    /// <inheritdoc cref="StoredKey{T}.IsStoredAsync"/>
    Task<bool> IsStoredAsync(LoadedState loaded, CancellationToken cancellationToken);

    /// <inheritdoc cref="StoredKey{T}.RefreshAsync"/>
    Task RefreshAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="StoredKey{T}.PauseUnreadableAsync"/>
    Task PauseUnreadableAsync(DateTimeOffset now, TimeSpan pause, CancellationToken cancellationToken);

    /// <summary>Ends the transactions of changes that are not committed, and returns their connections.</summary>
    ValueTask AbandonParticipantsAsync();

    /// <summary>Returns the reply for a store operation that threw, and reports an unreachable store to the node.</summary>
    Reply HandleStoreFailure(Exception exception);

    /// <inheritdoc cref="StoreHealth.OnNotReached"/>
    void ReportStoreNotReached(string reason);
}
