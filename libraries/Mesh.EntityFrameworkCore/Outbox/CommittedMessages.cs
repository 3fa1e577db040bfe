namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The messages that were still unsaved when a key's method committed their transaction. A later save must write each.</summary>
/// <remarks>Only an interceptor can send so late. The context can lose such a message in <c>Clear</c> or <c>AcceptAllChanges</c>.</remarks>
internal sealed class CommittedMessages
{
    private List<TrackedMessage> _unwritten = [];
    private List<TrackedMessage> _inSave = [];

    public bool HasUnwritten => _unwritten.Count > 0;

    public void Add(IEnumerable<TrackedMessage> messages) => _unwritten.AddRange(messages);

    public void OnSaving() => _inSave = _unwritten.FindAll(message => message.IsPending);

    public void OnSaved() => _unwritten.RemoveAll(_inSave.Contains);

    /// <summary>Returns the action for a rollback to a new savepoint.</summary>
    public Action Mark()
    {
        var marked = _unwritten.ToArray();
        return () => _unwritten = [.. marked];
    }

    public void Clear() => (_unwritten, _inSave) = ([], []);
}
