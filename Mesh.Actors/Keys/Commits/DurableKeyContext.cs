using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>What the processors of one stored key share: the key, and the steps before and after a method.</summary>
/// <remarks><see cref="DurableKeyContextFactory"/> creates a context for each activation of a key.</remarks>
internal sealed class DurableKeyContext<TState>(IKeyRequests service, KeyContextSupport support) : IMailboxScope
    where TState : class, new()
{
    private volatile bool _isRunningMethod;

    /// <inheritdoc/>
    public IKeyRequests Service => service;

    public required DurableKey Key { get; init; }

    /// <inheritdoc/>
    public required ServedKey Served { get; init; }

    /// <inheritdoc/>
    public required CancellationToken Stopping { get; init; }

    public required StoredKey<TState> StoredKey { get; init; }

    /// <summary>Lets reads of collections delay commits; null if the service has no collections.</summary>
    public required CommitGate? CommitGate { get; init; }

    /// <summary>The participants of the key's commits; null unless a feature of the service takes part in commits.</summary>
    public required CommitParticipants? Participants { get; init; }

    /// <inheritdoc/>
    public required bool UsesTables { get; init; }

    public KeySettings Settings => support.Settings;

    public StateStore Store => support.Connection.Store;

    /// <inheritdoc/>
    public bool RunsMail => support.Connection.Sharing.RunsMail(Key.Service);

    /// <inheritdoc/>
    public bool IsPaused => support.Connection.Pauses.HoldsMail(Key.Service);

    /// <inheritdoc cref="StoreHealth.MayBeLost"/>
    public bool StoreMayBeLost => support.Health.MayBeLost;

    public TimeProvider Clock => support.Node.RequestClock;

    public ThrottledLog Log => support.Node.ThrottledLog;

    public Safeguards Safeguards => support.Node.Safeguards;

    /// <inheritdoc/>
    public TimeSpan LongestTimeout => (service.Class?.Options ?? MethodOptions.None).GetLongestTimeout(Served.Definition.BackgroundTimeout);

    public CurrentState<TState> Current => new(this);

    public KeyCommitter<TState> Committer => new(this, support.Receivers, support.FailingReminders);

    public KeyExpirer<TState> Expirer => new(this, support.WorkingCopies);

    /// <summary>
    /// Whether the request that has the key's turn is inside its method. All other steps of a request wait for the store.
    /// </summary>
    public bool IsRunningMethod
    {
        get => _isRunningMethod;
        set => _isRunningMethod = value;
    }

    LoadedState? IMailboxScope.Loaded => StoredKey.Loaded;

    LoadedState? IMailboxScope.LastKnown => StoredKey.LastKnown;

    bool IMailboxScope.MayRunOnStaleState => Current.MayRunOnStaleState;

    /// <inheritdoc cref="Activation.BeginMethod"/>
    public void BeginMethod(RunningMethod method)
    {
        Served.BeginMethod(method);
        IsRunningMethod = true;
    }

    /// <inheritdoc/>
    public void BeginBackgroundMethod(RequestKind kind, string name, MessageOptionsAttribute? options, long? number = null, RunningJob? job = null)
    {
        var timeout = options?.Timeout ?? Served.Definition.BackgroundTimeout;
        BeginMethod(new(kind) { Name = name, Number = number, Timeout = timeout, Deadline = Clock.Monotonic() + timeout, Job = job });
    }

    /// <inheritdoc cref="Activation.TryEndMethod"/>
    public bool TryEndMethod()
    {
        var isActive = Served.TryEndMethod(); // first, because the key's queue counts the time until now as that of the method
        IsRunningMethod = false;
        return isActive;
    }

    /// <inheritdoc/>
    public void EndBackgroundMethod()
    {
        if (!TryEndMethod())
        {
            throw new MethodAbandonedException();
        }
    }

    /// <inheritdoc/>
    public StoreDeadline CreateDeadline(TimeSpan timeLeft) => new(Clock, timeLeft, Stopping, support.Deadlines);

    /// <summary>Returns a working copy of the committed state.</summary>
    /// <param name="loaded">The committed state.</param>
    /// <param name="deadline">Limits the reads of collections; null for work without a caller.</param>
    public KeyChanges<TState> BeginChanges(LoadedState<TState> loaded, StoreDeadline? deadline = null)
    {
        var changes = loaded.BeginChanges(Service.Class, support.WorkingCopies);
        changes.Entries = CreateEntries(loaded, deadline, earlierCalls: null);
        changes.Participants = Participants;
        if (changes.KeepsActive && Service.Class is not { CanKeepActive: true })
        {
            changes.KeepsActive = false; // another version has set it, and this version would not watch the key's reminders
        }

        return changes;
    }

    /// <summary>Returns a working copy that continues the uncommitted changes of earlier calls.</summary>
    public KeyChanges<TState> ContinueChanges(
        LoadedState<TState> loaded, KeyChanges<TState> latest, IEarlierCalls earlierCalls, StoreDeadline deadline)
    {
        var changes = latest.Continue();
        changes.Entries = CreateEntries(loaded, deadline, earlierCalls);
        return changes;
    }

    /// <inheritdoc cref="IMailboxScope.LoadAsync"/>
    public async ValueTask<(LoadedState<TState>? Loaded, Reply Rejection)> LoadAsync(
        Request request, StoreDeadline deadline, TakeOffer? firstBatch = null)
    {
        try
        {
            if (request.Kind == RequestKind.Deactivation) // the key may have moved, and then its commit fails if another node has claimed it
            {
                return (StoredKey.LastKnown, StoreReplies.Moved);
            }

            var isReadOnly = request.Kind == RequestKind.ReadOnlyCall;
            var loaded = StoredKey.Loaded;

            // A write needs no confirmation here, because its commit fails if the state in memory is outdated.
            if (loaded is not null && (!isReadOnly || await Current.IsProvenByLeaseAsync(request, loaded).ConfigureAwait(false)))
            {
                return (loaded, default);
            }

            if (support.Peers.FindMemberWithoutStore(Key.Service) is { } member)
            {
                var detail =
                    $"the state of '{Key.Service}' is in an SQLite file that {member} does not use. Give all nodes on one machine the same "
                    + "mesh.state.directory, or set mesh.state.postgres on all nodes.";
                return (null, StoreReplies.Unavailable(detail));
            }

            var load = isReadOnly ? StoredKey.LoadForReadAsync(deadline.OrStopped) : StoredKey.LoadAsync(deadline.OrStopped, firstBatch);
            loaded = await load.ConfigureAwait(false);
            return loaded is null ? (null, StoreReplies.Moved) : (loaded, default);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return (null, HandleStoreFailure(exception));
        }
    }

    /// <inheritdoc/>
    public ValueTask AbandonParticipantsAsync() => Participants?.AbandonAsync() ?? default;

    /// <inheritdoc/>
    public Reply HandleStoreFailure(Exception exception)
    {
        if (exception is StoreRefusedException)
        {
            return Reply.Rejected(Reason.InvalidKey, exception.Message);
        }

        if (Stopping.IsCancellationRequested)
        {
            return StoreReplies.Moved;
        }

        ReportStoreNotReached(exception.Message);
        return StoreReplies.Unavailable(exception.Message);
    }

    /// <inheritdoc/>
    public void ReportStoreNotReached(string reason) => support.Health.OnNotReached(Key.Service, reason);

    /// <summary>Counts the calls that have shared one commit, for the metrics.</summary>
    public void CountSharedCommit(int calls) => support.Health.Commits.AddShared(Key.Service, calls);

    async ValueTask<(LoadedState? Loaded, Reply Rejection)> IMailboxScope.LoadAsync(
        Request request, StoreDeadline deadline, TakeOffer? firstBatch) => await LoadAsync(request, deadline, firstBatch).ConfigureAwait(false);

    KeyChanges IMailboxScope.BeginChanges(LoadedState loaded) => BeginChanges((LoadedState<TState>)loaded);

    Task<CommitResult> IMailboxScope.CommitAsync(LoadedState before, KeyChanges changes, CommitOutcome outcomeIfMailboxFull, TakeOffer? nextBatch) =>
        Committer.CommitBackgroundAsync((LoadedState<TState>)before, (KeyChanges<TState>)changes, outcomeIfMailboxFull, nextBatch);

    Task<bool> IMailboxScope.IsHeldUpAsync(IEnumerable<DurableKey> keys, StoreDeadline deadline) => Committer.IsHeldUpAsync(keys, deadline);

    Task<KeyChanges?> IMailboxScope.CheckExpiryAsync(LoadedState loaded, StoreDeadline deadline) =>
        Expirer.CheckAsync((LoadedState<TState>)loaded, deadline);

    Task<bool> IMailboxScope.IsStoredAsync(LoadedState loaded, CancellationToken cancellationToken) =>
        StoredKey.IsStoredAsync((LoadedState<TState>)loaded, cancellationToken);

    Task IMailboxScope.RefreshAsync(CancellationToken cancellationToken) => StoredKey.RefreshAsync(cancellationToken);

    Task IMailboxScope.PauseUnreadableAsync(DateTimeOffset now, TimeSpan pause, CancellationToken cancellationToken) =>
        StoredKey.PauseUnreadableAsync(now, pause, cancellationToken);

    private StoredEntries? CreateEntries(LoadedState<TState> loaded, StoreDeadline? deadline, IEarlierCalls? earlierCalls) =>
        CommitGate is null
            ? null
            : new(loaded.Version, deadline?.TimeLeft, support.Node, support.Connection, support.Health, support.Deadlines)
            {
                EarlierCalls = earlierCalls,
            };
}
