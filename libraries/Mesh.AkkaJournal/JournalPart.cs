using Mesh.Capabilities;

namespace Mesh.AkkaJournal;

/// <summary>The events of one call. Thread-safe.</summary>
/// <remarks>
/// The key stores the sequence number of its last event, and its commit is stored only if the journal still ends there. Otherwise, the key is
/// loaded again, which makes the next call read the journal's end.
/// </remarks>
internal sealed class JournalPart(UnitOfWork work, IKeyJournal key) : WorkPart, IAkkaJournal
{
    private readonly JournalPosition? _position = key.JournalPosition;
    private readonly List<JournalEvent> _events = [];
    private JournalLink _journal = null!; // set before the service gets this part
    private Func<string, string> _getPersistenceId = null!;
    private long? _end; // the highest sequence number before this call's events; null until it is known
    private bool _isCleared; // after the last event

    private string PersistenceId => field ??= _getPersistenceId(work.Key) is { Length: > 0 } id
        ? id
        : throw new InvalidOperationException($"Cannot use the journal of {work.Contract.Name}/{work.Key}, because AddJournal has returned no persistence ID.");

    private long Position => _position?.SequenceNumber ?? 0;

    public static JournalPart Get(UnitOfWork work) => work.GetPart(static work => new JournalPart(work, (IKeyJournal)work.Target));

    public JournalPart Use(JournalLink journal, Func<string, string> getPersistenceId)
    {
        (_journal, _getPersistenceId) = (journal, getPersistenceId);
        return this;
    }

    public void Append(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        var added = events.Select(payload => _journal.Serialize(PersistenceId, payload ?? throw new ArgumentException("An event is null.", nameof(events)))).ToList();
        lock (work.Access)
        {
            work.Access.ThrowIfReadOnly("Events cannot be appended");
            _events.AddRange(added);
            _isCleared &= added.Count == 0;
        }
    }

    public async ValueTask<bool> IsAheadAsync(CancellationToken cancellationToken = default)
    {
        work.Access.ThrowIfEnded();
        _end ??= await FindEndAsync(cancellationToken).ConfigureAwait(false);
        return _end > Position && _events.Count == 0; // a method that has appended has also recovered its state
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
        if (_events.Count == 0 || _end is not null)
        {
            return;
        }

        _end = await FindEndAsync(cancellationToken).ConfigureAwait(false);
        if (_end > Position)
        {
            throw new InvalidOperationException(
                $"Cannot append to the journal of '{PersistenceId}', because another writer has added the events {Position + 1} to {_end}, "
                + $"which the state of {work.Contract.Name}/{work.Key} lacks. Stop the persistent actor. In the method, recover the state if "
                + "IAkkaJournal.IsAheadAsync returns true.");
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
            _journal.AddToCommit(work.Target, _events, _end!.Value + 1, followsOwnEvent: _end == _position?.SequenceNumber);
            key.JournalPosition = new(_end.Value + _events.Count) { IsConfirmed = true };
        }

        if (_isCleared)
        {
            key.JournalPosition = null;
            work.Target.EndBatch(); // the next call reads the journal's end, which must include the events that wait for this commit
        }
    }

    private async ValueTask<long> FindEndAsync(CancellationToken cancellationToken)
    {
        if (_position is { IsConfirmed: true } || _journal.Plugin is not { } plugin)
        {
            return Position;
        }

        var end = await key.ReadNumberAsync(plugin.Tables.HighestSequenceNumber, PersistenceId, cancellationToken).ConfigureAwait(false);
        _position?.IsConfirmed = end <= Position;
        return Math.Max(end, Position);
    }
}
