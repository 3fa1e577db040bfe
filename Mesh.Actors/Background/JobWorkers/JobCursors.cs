using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Remembers where a service may have free jobs. Not thread-safe.</summary>
/// <remarks>
/// Each take continues after the previous take, because the start of the queue is full of deleted rows while any long transaction is open.
/// Only the periodic search begins at the start, and finds the rows that were committed late.
/// </remarks>
internal sealed class JobCursors
{
    /// <summary>Concurrent senders commit out of order, so a new job can have a slightly lower number than a job that was taken.</summary>
    private const int LookBack = 128;

    private long? _ready;
    private DateTimeOffset? _due;
    private long _lastNumber;
    private bool _tookDueLast;

    public bool HasWork => _ready is not null || _due is not null;

    public void Add(JobCursor found)
    {
        _ready = _ready is null || found.Ready < _ready ? found.Ready : _ready;
        _due = _due is null || found.Due < _due ? found.Due : _due;
    }

    /// <param name="place">Where the job is; empty if it is among the newest jobs.</param>
    public void OnEnqueued(JobCursor place = default) => Add(place == default ? new(_lastNumber - LookBack, Due: null) : place);

    public void Clear() => (_ready, _due) = (null, null);

    /// <summary>Removes the cursor of the next take. Ready and postponed jobs take turns, so that neither kind starves.</summary>
    public JobCursor BeginTake()
    {
        _tookDueLast = _due is not null && (_ready is null || !_tookDueLast);
        JobCursor cursor = _tookDueLast ? new(Ready: null, _due) : new(_ready, Due: null);
        (_ready, _due) = (_tookDueLast ? _ready : null, _tookDueLast ? null : _due);
        return cursor;
    }

    public void EndTake(IReadOnlyList<WorkRow> rows, int limit)
    {
        if (!_tookDueLast && rows.Count > 0)
        {
            _lastNumber = rows.Max(row => row.Seq);
        }

        if (rows.Count == limit)
        {
            Add(_tookDueLast ? new(Ready: null, rows.Max(row => row.Due)) : new(_lastNumber + 1, Due: null));
        }
    }
}
