using Mesh.Configuration;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

internal enum Operation
{
    AddRow,
    AddInvalidRow,
    ChangeRow,
    Send,
    SendFromKey,
    ChangeState,
    Save,
    SaveWithoutAccepting,
    Clear,
    Begin,
    Commit,
    Rollback,
    Dispose,
    CreateSavepoint,
    RollbackToSavepoint,
    ReleaseSavepoint,
}

/// <param name="Operation">What the step does.</param>
/// <param name="Id">Names the row, the message or the savepoint.</param>
/// <param name="Version">The new value of a changed row, or 1 for a save that must fail.</param>
internal sealed record Step(Operation Operation, int Id = 0, int Version = 0)
{
    public override string ToString() => $"{Operation}({Id},{Version})";
}

/// <summary>A save that has changes from before the next <c>ChangeTracker.Clear</c>, after a rollback has discarded messages.</summary>
/// <param name="IsRequired">Whether the save would store a row without its message. Otherwise, the save may also succeed.</param>
/// <param name="Committed">What is stored if the script ends there, outside a key.</param>
internal sealed record SaveRefusal(bool IsRequired, string Committed);

/// <summary>What a script must store: all that no rollback covers, except as <c>ef-core.md</c> and <c>transactions.md</c> say.</summary>
internal sealed class RollbackModel(OnRollback rule, bool isInKey)
{
    public const int Invalid = -1;

    private readonly List<string> _written = [];
    private readonly Dictionary<int, int> _rows = []; // the versions of the unsaved rows
    private readonly List<int> _messages = []; // unsaved
    private readonly HashSet<int> _tried = []; // the messages that a save has tried to store
    private readonly HashSet<int> _accepted = []; // the messages that the context shows as stored
    private readonly HashSet<int> _rolledBackRows = [];
    private readonly HashSet<int> _rowsWithoutMessages = [];
    private readonly List<Frame> _frames = [];
    private readonly Dictionary<int, SaveRefusal> _refusals = [];
    private int[] _attempt = []; // the rows of the latest save
    private int _steps;
    private bool _hasDiscardedMessages; // since the context was cleared
    private bool _tracksUndoneRows; // since the context was cleared
    private bool _hasRolledBack;
    private bool _hasSaveFailed; // since the latest send

    public int Depth => _frames.Count;

    public IReadOnlyDictionary<int, int> UnsavedRows => _rows;

    /// <summary>The saves that Mesh refuses for a discarded message, by the index of their step.</summary>
    public IReadOnlyDictionary<int, SaveRefusal> Refusals => _refusals;

    /// <summary>The saves that Mesh may refuse for a stale row outside a key, by the index of their step, with what is stored then.</summary>
    public Dictionary<int, string> StaleSaves { get; } = [];

    /// <summary>Whether a key's method has left changes that Mesh cannot tell from those of a rollback.</summary>
    public bool MayBeRefused { get; private set; }

    /// <summary>Whether a rollback has undone a message from before its savepoint, so that the enclosing commit must fail.</summary>
    public bool HasLostMessage { get; private set; }

    /// <summary>The commits that Mesh refuses outside a key for a lost message, by the index of their step, with what is stored then.</summary>
    public Dictionary<int, string> RefusedCommits { get; } = [];

    /// <summary>Whether the context has messages of a failed save, so that Mesh refuses a send.</summary>
    public bool HasFailedMessages => _hasSaveFailed && _messages.Count > 0;

    public void Apply(Step step)
    {
        switch (step.Operation)
        {
            case Operation.AddRow or Operation.AddInvalidRow or Operation.ChangeRow:
                _rows[step.Id] = step.Version;
                break;
            case Operation.Send:
                _tried.Remove(step.Id); // a retry sends the same message again
                _messages.Add(step.Id);
                _hasSaveFailed = false;
                break;
            case Operation.SendFromKey or Operation.ChangeState:
                _written.Add(step.Operation == Operation.ChangeState ? "state" : $"message{step.Id}");
                break;
            case Operation.Save or Operation.SaveWithoutAccepting:
                var committed = Format(Depth > 0 ? _written[.._frames[0].Written] : _written);
                if (_hasDiscardedMessages && _rows.Count > 0)
                {
                    _refusals[_steps] = new(_rowsWithoutMessages.Overlaps(_rows.Keys), committed);
                }

                if (_tracksUndoneRows && _messages.Count > 0)
                {
                    StaleSaves[_steps] = committed;
                }

                Save(accepts: step.Operation == Operation.Save);
                break;
            case Operation.Clear:
                _rows.Clear();
                _messages.Clear();
                (_hasDiscardedMessages, _tracksUndoneRows) = (false, false);
                break;
            case Operation.Begin or Operation.CreateSavepoint:
                _frames.Add(new(_written.Count, [.. _messages], HasLostMessage));
                break;
            case Operation.Commit or Operation.ReleaseSavepoint:
                if (step.Operation == Operation.Commit && HasLostMessage && !isInKey)
                {
                    RefusedCommits[_steps] = Format(_written[.._frames[0].Written]);
                }

                _frames.RemoveRange(step.Id, Depth - step.Id);
                break;
            default:
                RollBack(_frames[step.Id], isTransaction: step.Operation != Operation.RollbackToSavepoint);
                var kept = step.Operation == Operation.RollbackToSavepoint ? step.Id + 1 : 0;
                _frames.RemoveRange(kept, Depth - kept);
                break;
        }

        _steps++;
    }

    /// <summary>Applies Mesh's final save, which refuses the rows of a rollback, and returns what is stored.</summary>
    public string Finish()
    {
        MayBeRefused = _tracksUndoneRows || (_hasRolledBack && _rows.Count > 0);
        var hasRolledBackRows = _rolledBackRows.Overlaps(_rows.Keys);
        Save(accepts: true);
        return hasRolledBackRows || HasLostMessage ? "a refusal" : Format(_written);
    }

    private static string Format(List<string> written) => string.Join(' ', written.Order(StringComparer.Ordinal));

    private void Save(bool accepts)
    {
        _tried.UnionWith(_messages);
        _attempt = [.. _rows.Keys];
        _hasSaveFailed = _rows.ContainsValue(Invalid);
        if (_hasSaveFailed || _rows.Count + _messages.Count == 0)
        {
            return;
        }

        _written.AddRange([.. _rows.Select(row => $"row{row.Key}v{row.Value}"), .. _messages.Select(message => $"message{message}")]);
        if (accepts)
        {
            _accepted.UnionWith(_messages);
            _rows.Clear();
            _messages.Clear();
        }
    }

    private void RollBack(Frame frame, bool isTransaction)
    {
        // The exception "unsaved before the savepoint": such rows and messages belong to the save that writes them.
        HasLostMessage = (isInKey || !isTransaction) && (frame.HasLostMessage || _accepted.Overlaps(frame.Messages));
        var undone = _written[frame.Written..];
        _written.RemoveRange(frame.Written, undone.Count);
        _tracksUndoneRows |= undone.Exists(name => name.StartsWith("row", StringComparison.Ordinal));
        if (rule == OnRollback.KeepState)
        {
            _written.AddRange(undone.Where(name => name == "state"));
        }

        var later = _messages.Except(frame.Messages).ToList();
        if (later.Count > 0)
        {
            _hasDiscardedMessages = true;
            _rowsWithoutMessages.UnionWith(later.TrueForAll(_tried.Contains) ? _rows.Keys.Intersect(_attempt) : _rows.Keys);
            _messages.RemoveAll(later.Contains);
        }

        _hasRolledBack = true;
        _rolledBackRows.UnionWith(_rows.Keys);
    }

    private sealed record Frame(int Written, HashSet<int> Messages, bool HasLostMessage);
}
