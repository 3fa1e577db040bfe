using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The part of a working copy that depends on the type of the key's state.</summary>
internal sealed class KeyChanges<T>(
    ServiceClass? service, WorkingCopySupport support, KeyVersion version, StateInMemory<T> state, ReminderColumn column,
    int loadNumber = 0)
    : KeyChanges(service, support, version, column)
    where T : class, new()
{
    private static readonly bool HasIndexes = StateIndexes.AreDeclaredBy(typeof(T));

    private KeyChanges<T>? _previous; // the uncommitted copy that this copy continues

    /// <summary>A copy of the committed state.</summary>
    public StateInMemory<T> State => state;

    /// <inheritdoc/>
    public override string? StateReadError => state.ReadError;

    /// <inheritdoc/>
    public override bool IsEmpty => state.IsEmpty && Reminders.IsEmpty && Subscriptions.IsEmpty && !KeepsActive
        && (Service is not { HasCollections: true } || Collections.LeavesNoEntries);

    /// <inheritdoc/>
    public override int LoadNumber => loadNumber;

    /// <summary>Returns one copy with the changes of a sequence of copies, each of which continues the previous copy.</summary>
    public static KeyChanges<T> Merge(IReadOnlyList<KeyChanges<T>> copies)
    {
        var merged = copies[^1].Continue();
        foreach (var copy in copies)
        {
            merged.Append(copy);
        }

        return merged;
    }

    /// <summary>
    /// Returns a copy for the next call of a batch. It begins with this copy's state, reminders and entries, and has its own messages and
    /// callbacks. This copy stays as it is, so that it can be committed meanwhile.
    /// </summary>
    public KeyChanges<T> Continue() => new(Service, Support, Version, state.Copy(), GetColumn(), loadNumber)
    {
        Collections = Collections,
        _previous = this,
    };

    /// <summary>Prepares this copy for a separate commit, after the earlier calls of its batch are committed.</summary>
    /// <remarks>Their commit may have renewed the key's expiry. Their entries are written again, which changes nothing.</remarks>
    public void ContinueAfter(LoadedState<T> committed)
    {
        if (_previous is not null && Expiry != committed.Metadata.Expiry)
        {
            Expiry = committed.Metadata.Expiry;
        }
    }

    /// <inheritdoc/>
    public override bool DiffersFrom(LoadedState before) => ChangesOtherRows
        || (_previous is { } previous
            ? DiffersFrom(previous.State, previous.Reminders, previous.Metadata) || !ReferenceEquals(Collections, previous.Collections)
            : DiffersFrom(((LoadedState<T>)before).State, before.Reminders, before.Metadata) || !Collections.IsEmpty);

    /// <inheritdoc/>
    public override bool Includes(KeyState other) => other == this || _previous?.Includes(other) == true;

    /// <summary>Returns the values of the state's indexed members.</summary>
    /// <param name="json">The state as the commit stores it; null for no state.</param>
    public IReadOnlyList<IndexValue> GetIndexValues(byte[]? json) => HasIndexes && json is not null && state.ReadError is null
        ? Support.GetIndexValues(Version.Key.Service, state.GetValueAsStored(json))
        : [];

    /// <inheritdoc/>
    public override Func<bool> WatchChanges()
    {
        var (oldState, oldCollections) = (state.Copy(), Collections);
        return () => !state.IsSameAs(oldState) || !ReferenceEquals(Collections, oldCollections);
    }

    /// <summary>Deletes the key outside a request, with the same effect as <see cref="IState{T}.DeleteKey"/>.</summary>
    public void DeleteKey()
    {
        var access = state.Begin(isReadOnly: false);
        ((IState<T>)access).Clear();
        access.Accept();
        Send(Subscriptions.GetTopicKeys()
            .Select(topicKey => RequestSubscriptions.CreateMessage(topicKey, TopicMessage.Unsubscribe, Version.Key)));
        (Reminders, Metadata) = (Reminders.RemoveAll(), KeyMetadata.None with { Journal = JournalPosition });
        Collections = Service is { HasCollections: true } ? CollectionChanges.AllCleared : Collections;
    }

    /// <inheritdoc/>
    public override RequestState Begin(bool isReadOnly, UnitOfWork? work = null)
    {
        IsUsed = true;
        return state.Begin(isReadOnly, work);
    }

    private bool DiffersFrom(StateInMemory<T> otherState, ReminderSet otherReminders, KeyMetadata otherMetadata) =>
        !state.IsSameAs(otherState) || Reminders != otherReminders || Metadata != otherMetadata;
}
