using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>What the processors of one stored key share: the key's dependencies, and the steps before and after a method.</summary>
internal sealed class DurableKeyContext<TState>
    where TState : class, new()
{
    private volatile bool _isRunningMethod;

    /// <summary>Creates the object for one activation of a key.</summary>
    /// <param name="service">Runs the key's methods.</param>
    /// <param name="store">The node's store.</param>
    /// <param name="key">The key.</param>
    /// <param name="served">Reports whether this node still serves the key.</param>
    /// <param name="stopping">Cancelled when the key must move to another node.</param>
    public DurableKeyContext(IKeyRequests service, NodeStore store, DurableKey key, ServedKey served, CancellationToken stopping)
    {
        Service = service;
        Store = store;
        Key = key;
        Served = served;
        Stopping = stopping;
        UsesTables = service.Class?.Has(ServiceNeeds.Tables) == true;
        StoredKey = new(store, key, served) { UsesTables = UsesTables };
        CommitGate = service.Class is { HasCollections: true } ? new(store.Store.Resumption, store.Clock) : null;
        Participants = service.Class?.Has(ServiceNeeds.CommitParticipants) == true ? new() : null;
    }

    public IKeyRequests Service { get; }

    public NodeStore Store { get; }

    public DurableKey Key { get; }

    public ServedKey Served { get; }

    /// <summary>Cancelled when the key must move to another node.</summary>
    public CancellationToken Stopping { get; }

    public StoredKey<TState> StoredKey { get; }

    /// <summary>Null if the service has no collections.</summary>
    public CommitGate? CommitGate { get; }

    /// <summary>Null unless a feature of the service takes part in commits.</summary>
    public CommitParticipants? Participants { get; }

    /// <summary>Whether the key's methods can have a transaction on the application's tables.</summary>
    public bool UsesTables { get; }

    public KeyCommitter<TState> Committer => new(this);

    public KeyExpirer Expirer => new(Service, Store, Served.Definition.ExpireAfter);

    /// <summary>
    /// Whether the request that has the key's turn is inside its method. All other steps of a request wait for the store.
    /// </summary>
    public bool IsRunningMethod
    {
        get => _isRunningMethod;
        set => _isRunningMethod = value;
    }

    /// <summary>Returns whether voters have confirmed that the state in memory is current for a request.</summary>
    public bool IsConfirmed(in Request request) => request.IsConfirmed && Store.Authority.TrustsLease;

    /// <summary>Returns a working copy of the committed state.</summary>
    /// <param name="loaded">The committed state.</param>
    /// <param name="deadline">Limits the reads of collections; null for work without a caller.</param>
    public KeyChanges<TState> BeginChanges(LoadedState<TState> loaded, StoreDeadline? deadline = null)
    {
        var changes = loaded.BeginChanges(Service.Class, Store);
        changes.Entries = CommitGate is null ? null : new(Store, loaded.Version, deadline?.TimeLeft);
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
        changes.Entries = CommitGate is null ? null : new(Store, loaded.Version, deadline.TimeLeft) { EarlierCalls = earlierCalls };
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
            var needsConfirmation = isReadOnly && !IsConfirmed(request);
            if (loaded is not null && (!needsConfirmation || await StoredKey.IsNewestAsync(loaded).ConfigureAwait(false)))
            {
                return (loaded, default);
            }

            if (Store.Peers.FindMemberWithoutStore(Key.Service) is { } member)
            {
                var detail =
                    $"the state of '{Key.Service}' is in an SQLite file that {member} does not use. Give all nodes on one machine the same "
                    + "mesh.state.directory, or set mesh.state.postgres on all nodes.";
                return (null, StoreReplies.Unavailable(detail));
            }

            var load = isReadOnly ? StoredKey.ReadUnclaimedAsync(deadline.OrStopped) : StoredKey.LoadAsync(deadline.OrStopped, firstBatch);
            loaded = await load.ConfigureAwait(false);
            return loaded is null ? (null, StoreReplies.Moved) : (loaded, default);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return (null, HandleStoreFailure(exception));
        }
    }

    /// <summary>Returns whether the key's messages must keep waiting, because the mailbox of a key that they send to is full.</summary>
    public async Task<bool> IsHeldUpAsync(IEnumerable<DurableKey> receivers, StoreDeadline deadline)
    {
        var otherKeys = receivers.Where(receiver => receiver != Key);
        var limitError = await Store.Mailboxes.ValidateAsync(Store.Store, otherKeys, MailRules.MailboxLimitForMail, deadline.Token)
            .ConfigureAwait(false);
        if (limitError is not null)
        {
            Store.Log.Of($"{Key.Service} held up").MessagesHeldUp(Key.Service, Key.Key, limitError);
        }

        return limitError is not null;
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

        Store.Health.OnNotReached(Key.Service, exception.Message);
        return StoreReplies.Unavailable(exception.Message);
    }
}
