using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>What the processors of one stored key share: the key, and the steps before and after a method.</summary>
/// <remarks><see cref="DurableKeyContextFactory"/> creates a context for each activation of a key.</remarks>
internal sealed class DurableKeyContext<TState>(IKeyRequests service, KeyContextSupport support)
    where TState : class, new()
{
    private volatile bool _isRunningMethod;

    /// <summary>Runs the key's methods.</summary>
    public IKeyRequests Service => service;

    public required DurableKey Key { get; init; }

    /// <summary>Reports whether this node still serves the key.</summary>
    public required ServedKey Served { get; init; }

    /// <summary>Canceled when the key must move to another node.</summary>
    public required CancellationToken Stopping { get; init; }

    public required StoredKey<TState> StoredKey { get; init; }

    /// <summary>Lets reads of collections delay commits; null if the service has no collections.</summary>
    public required CommitGate? CommitGate { get; init; }

    /// <summary>The participants of the key's commits; null unless a feature of the service takes part in commits.</summary>
    public required CommitParticipants? Participants { get; init; }

    /// <summary>Whether the key's methods can have a transaction on the application's tables.</summary>
    public required bool UsesTables { get; init; }

    public KeySettings Settings => support.Settings;

    public StateStore Store => support.Connection.Store;

    /// <summary>Whether this cluster runs the key's messages and reminders. If not, another cluster on the same store runs them.</summary>
    public bool RunsMail => support.Connection.Sharing.RunsMail(Key.Service);

    /// <inheritdoc cref="PauseGate.HoldsMail"/>
    public bool IsPaused => support.Connection.Pauses.HoldsMail(Key.Service);

    /// <inheritdoc cref="StoreHealth.MayBeLost"/>
    public bool StoreMayBeLost => support.Health.MayBeLost;

    public TimeProvider Clock => support.Node.RequestClock;

    public ThrottledLog Log => support.Node.ThrottledLog;

    public Safeguards Safeguards => support.Node.Safeguards;

    /// <summary>The longest time that the method of a message or a reminder may take.</summary>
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

    /// <inheritdoc cref="Activation.BeginMethod"/>
    public void BeginMethod(RunningMethod method)
    {
        Served.BeginMethod(method);
        IsRunningMethod = true;
    }

    /// <summary>Like <see cref="BeginMethod"/>, for a message or a reminder.</summary>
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

    /// <summary>Called when the method of a message or a reminder has returned.</summary>
    /// <exception cref="MethodAbandonedException">The method has been abandoned, and its failure is recorded without this turn.</exception>
    public void EndBackgroundMethod()
    {
        if (!TryEndMethod())
        {
            throw new MethodAbandonedException();
        }
    }

    /// <summary>Limits a wait for the store. The deadline shares its timer with the deadlines of other keys.</summary>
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

    /// <summary>Returns the committed state for a request. If the state is null, the request must not run and gets the rejection.</summary>
    /// <exception cref="IncompatibleStateException">The key's stored reminders cannot be read.</exception>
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

    /// <summary>Ends the transactions of changes that are not committed, and returns their connections.</summary>
    public ValueTask AbandonParticipantsAsync() => Participants?.AbandonAsync() ?? default;

    /// <summary>Returns the reply for a store operation that threw, and reports an unreachable store to the node.</summary>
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

    /// <inheritdoc cref="StoreHealth.OnNotReached"/>
    public void ReportStoreNotReached(string reason) => support.Health.OnNotReached(Key.Service, reason);

    /// <summary>Counts the calls that have shared one commit, for the metrics.</summary>
    public void CountSharedCommit(int calls) => support.Health.Commits.AddShared(Key.Service, calls);

    private StoredEntries? CreateEntries(LoadedState<TState> loaded, StoreDeadline? deadline, IEarlierCalls? earlierCalls) =>
        CommitGate is null
            ? null
            : new(loaded.Version, deadline?.TimeLeft, support.Node, support.Connection, support.Health, support.Deadlines)
            {
                EarlierCalls = earlierCalls,
            };
}
