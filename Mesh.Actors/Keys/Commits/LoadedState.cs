using System.Text.Json;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>The committed data of a key, as its owner caches it. Immutable: each commit creates a new instance.</summary>
/// <param name="Version">The key with its claim and its version.</param>
/// <param name="Column">The reminders and the metadata.</param>
internal abstract record LoadedState(KeyVersion Version, ReminderColumn Column)
{
    public ReminderSet Reminders => Column.Reminders;

    public KeyMetadata Metadata => Column.Metadata;

    /// <summary>Returns the committed data after changes that began from this data have been committed.</summary>
    public abstract LoadedState Apply(KeyChanges changes);
}

/// <summary>The committed data of a key, with its state.</summary>
/// <param name="Version">The key with its claim and its version.</param>
/// <param name="State">The state.</param>
/// <param name="Column">The reminders and the metadata.</param>
/// <param name="Shape">See <see cref="StoredState"/>.</param>
/// <param name="LastCheck">The conditions under which the data was loaded or last checked against the store.</param>
internal sealed record LoadedState<T>(KeyVersion Version, StateInMemory<T> State, ReminderColumn Column, int Shape, StoreCheck LastCheck)
    : LoadedState(Version, Column)
    where T : class, new()
{
    /// <summary>
    /// Parses the result of a claim. State that does not match its type is kept unchanged, and only a method that reads it fails.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="claimed">The result of the claim.</param>
    /// <param name="check">The conditions at the time of the claim.</param>
    /// <param name="hasNewerNodes">See <see cref="UnknownMembers.Keep"/>.</param>
    /// <param name="json">How the state is stored; null for the default.</param>
    /// <exception cref="IncompatibleStateException">The stored reminders can't be read.</exception>
    public static LoadedState<T> Parse(
        in DurableKey key, ClaimedKey claimed, in StoreCheck check, Func<bool> hasNewerNodes, JsonSerializerOptions? json = null)
    {
        var stored = claimed.Stored;
        return new(
            new KeyVersion(key, claimed.Claim, stored.Version),
            StateInMemory<T>.Parse(key, stored.State, hasNewerNodes, json),
            ParseReminders(key, stored.Reminders),
            stored.Shape,
            check);
    }

    /// <inheritdoc cref="KeyState.LoadNumber"/>
    public int LoadNumber { get; init; }

    /// <summary>Whether nothing is stored.</summary>
    public bool IsEmpty => State.IsEmpty && Column.IsEmpty;

    /// <summary>Returns a working copy that collects the changes of requests.</summary>
    public KeyChanges<T> BeginChanges(ServiceClass? service, WorkingCopySupport support) =>
        new(service, support, Version, State.Copy(), Column, LoadNumber);

    /// <summary>Returns the commit that stores changes.</summary>
    public KeyCommit CreateCommit(KeyChanges<T> changes, StoredReply? reply)
    {
        var state = changes.State.ToJson();
        var column = changes.GetColumn();
        return new()
        {
            Before = Version,
            Shape = Shape,
            State = state,
            Reminders = column.ToJson(),
            UncountedBytes = column.OverheadBytes,
            Wake = column.Wake,
            Consumed = changes.Consumed,
            JobEnd = changes.JobEnd,
            Sent = changes.Sent,
            AddedRows = changes.AddedRows,
            Reply = reply,
            Collections = changes.Collections.ToWrites(),
            IndexValues = changes.GetIndexValues(state),
        };
    }

    /// <inheritdoc/>
    public override LoadedState<T> Apply(KeyChanges changes) => this with
    {
        Version = Version with { Version = Version.Version + 1 },
        State = ((KeyChanges<T>)changes).State,
        Column = changes.GetColumn(),
    };

    private static ReminderColumn ParseReminders(in DurableKey key, byte[]? json)
    {
        try
        {
            return ReminderColumn.Parse(json);
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            throw IncompatibleStateException.ForUnreadable($"Cannot read the stored reminders of {key}: {exception.Message}", exception);
        }
    }
}
