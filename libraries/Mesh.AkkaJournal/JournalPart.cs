using System.Collections;
using Mesh.Keys;

namespace Mesh.AkkaJournal;

/// <summary>The events of one call. Thread-safe.</summary>
/// <remarks>
/// The key stores the sequence number up to which its state is current, and its events are stored only if the journal still ends there. Otherwise, the key is
/// loaded again, which makes the next call read the journal's end.
/// </remarks>
internal sealed class JournalPart(UnitOfWork work, IKeyJournal key) : WorkPart, IAkkaJournal
{
    private readonly JournalPosition? _position = key.JournalPosition;
    private readonly List<JournalEvent> _events = [];
    private JournalLink _journal = null!; // set before the service gets this part
    private Func<string, string> _getPersistenceId = null!;
    private long? _end; // the highest sequence number before this call's events; null until it is known
    private Func<bool>? _hasChanged; // set when the method learns that the journal is ahead
    private bool _isCleared;

    private string PersistenceId => field ??= _getPersistenceId(work.Key) is { Length: > 0 } id
        ? id
        : throw new InvalidOperationException($"Cannot use the journal of {work.Contract.Name}/{work.Key}, because AddJournal has returned no persistence ID.");

    private long Position => _position?.SequenceNumber ?? JournalTables.Nothing;

    public static JournalPart Get(UnitOfWork work) => work.GetPart(static work => new JournalPart(work, (IKeyJournal)work.Target));

    public JournalPart Use(JournalLink journal, Func<string, string> getPersistenceId)
    {
        (_journal, _getPersistenceId) = (journal, getPersistenceId);
        return this;
    }

    public void Append(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        var added = events.Select(Serialize).ToList();
        lock (work.Access)
        {
            work.Access.ThrowIfReadOnly("Events cannot be appended");
            _events.AddRange(added);
        }
    }

    public async ValueTask<bool> IsAheadAsync(CancellationToken cancellationToken = default)
    {
        work.Access.ThrowIfEnded();
        _end ??= await FindEndAsync(cancellationToken).ConfigureAwait(false);
        if (_end <= Position || _events.Count > 0 || _isCleared) // a method that has appended has also recovered its state
        {
            return false;
        }

        _hasChanged ??= key.WatchChanges();
        return true;
    }

    public void OnStateCleared() => _isCleared = true;

    public override Undo Mark()
    {
        var (count, wasCleared) = (_events.Count, _isCleared);
        return () =>
        {
            lock (work.Access)
            {
                _events.RemoveRange(count, _events.Count - count);
                _isCleared = wasCleared;
            }
        };
    }

    public override async ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        if (_events.Count > 0 || _isCleared)
        {
            _end ??= await FindEndAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public override void Validate()
    {
        if (_events.Count > 0 && _end is null)
        {
            throw new InvalidOperationException("Cannot append events after the method has returned. Await all of the method's work.");
        }
    }

    public override void Apply()
    {
        if (_events.Count > 0)
        {
            var last = Math.Max(_end!.Value, 0);
            _journal.AddToCommit(work.Target, _events, last + 1, followsOwnEvent: _end == Position && _position is { IsOwnEvent: true });
            key.JournalPosition = new(PersistenceId, last + _events.Count, isOwnEvent: true) { IsConfirmed = true };
        }
    }

    /// <summary>A change without an event also ends the recovery, which would undo it. All parts have applied their changes.</summary>
    public override ValueTask EndAsync(bool wasAccepted)
    {
        if (wasAccepted && !work.Access.IsReadOnly && _events.Count == 0 && _end > Position && (_isCleared || _hasChanged?.Invoke() == true))
        {
            key.JournalPosition = new(PersistenceId, _end.Value, isOwnEvent: false) { IsConfirmed = true };
        }

        return default;
    }

    /// <summary>C# passes a collection of structs as one argument, because it is no <c>IEnumerable&lt;object&gt;</c>.</summary>
    private static bool IsCollectionOfStructEvents(object payload) => payload is ICollection
        && (payload.GetType().GetElementType() ?? payload.GetType().GenericTypeArguments.FirstOrDefault()) is { IsValueType: true } element
        && element.Assembly != typeof(object).Assembly;

    private JournalEvent Serialize(object payload)
    {
        ArgumentNullException.ThrowIfNull(payload);
        if (IsCollectionOfStructEvents(payload))
        {
            throw new ArgumentException("Cannot append a collection of structs, because it would become one event. Pass events.Cast<object>().");
        }

        return _journal.Serialize(PersistenceId, payload);
    }

    /// <exception cref="InvalidOperationException">The key has another persistence ID, or the method has appended to a state that is behind.</exception>
    private async ValueTask<long> FindEndAsync(CancellationToken cancellationToken)
    {
        if (_position is not null && _position.PersistenceId != PersistenceId)
        {
            throw new InvalidOperationException(
                $"Cannot use the journal of {work.Contract.Name}/{work.Key}, because AddJournal returns '{PersistenceId}', but the key's events are "
                + $"stored under '{_position.PersistenceId}'. Return the former ID for this key. If you have renamed its events, export the key, "
                + "change its persistenceId, and import it.");
        }

        if (_position is { IsConfirmed: true } || _journal.Plugin is not { } plugin)
        {
            return Position;
        }

        var end = await key.ReadNumberAsync(plugin.Tables.HighestSequenceNumber, PersistenceId, cancellationToken).ConfigureAwait(false);
        _position?.IsConfirmed = end <= Position;
        if (end > Position && _events.Count > 0)
        {
            throw new InvalidOperationException(
                $"Cannot append to the journal of '{PersistenceId}', because another writer has stored events or a snapshot up to the sequence number "
                + $"{end}, which the state of {work.Contract.Name}/{work.Key} lacks. Stop the persistent actor. Before the method appends, recover the "
                + "state if IAkkaJournal.IsAheadAsync returns true.");
        }

        return Math.Max(end, Position);
    }
}
