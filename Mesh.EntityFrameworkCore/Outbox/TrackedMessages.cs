using System.Transactions;
using Mesh.Capabilities;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.MailDelivery;
using Mesh.Persistence;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>A message that a context tracks as a row.</summary>
internal sealed class TrackedMessage(DbSet<Dictionary<string, object>> rows, Dictionary<string, object> values, PendingMessage pending)
{
    /// <summary>Looked up each time, because an entry keeps its state after <see cref="ChangeTracker.Clear"/>.</summary>
    public EntityEntry Row => rows.Entry(values);

    public PendingMessage Pending => pending;

    public OutgoingMessage Message => pending.Message;

    public bool IsPending => Row.State == EntityState.Added;

    /// <summary>The transaction that was open at the send; null for none, and in a key's method.</summary>
    public ObservedTransaction? SentIn { get; init; }

    /// <summary>Whether a save has tried to store the message.</summary>
    public bool WasSeen { get; set; }

    /// <summary>Whether a save has written the message, and the context has accepted that.</summary>
    public bool WasSaved { get; set; }

    /// <summary>Whether the message was rolled back, so that only a repeated save can store it.</summary>
    public bool IsRolledBack { get; set; }

    public bool IsSameSend(TrackedMessage other) => pending.Call.Context?.Identity == other.Pending.Call.Context?.Identity
        && pending.Call.Arguments.AsSpan().SequenceEqual(other.Pending.Call.Arguments);
}

/// <summary>The unsaved messages of one context. A message ends with the transaction or savepoint in which it was sent.</summary>
/// <remarks>
/// There is one exception: a repeated save keeps its messages. An override of <c>SaveChanges</c> takes each domain event only once, so an
/// execution strategy would otherwise store the rows without their events.
/// </remarks>
internal sealed class TrackedMessages
{
    private readonly List<TrackedMessage> _messages = [];
    private ObservedTransaction? _latest;
    private SaveAttempt? _attempt; // the latest save whose messages can be rolled back
    private List<TrackedMessage> _repeated = []; // the rolled-back messages in the running save
    private bool _hasFurtherChanges; // whether the running save has more changes than the save that it repeats
    private bool _hasSavepoint;
    private int _acceptedSaves;

    public IReadOnlyList<TrackedMessage> All => _messages;

    /// <summary>The messages that no save has seen. They are at the end of the list.</summary>
    public List<TrackedMessage> Unseen => _messages[(_messages.FindLastIndex(message => message.WasSeen) + 1)..];

    /// <summary>Has the log. Set before the first message is added.</summary>
    public MeshOutbox Outbox { get; set; } = null!;

    public void Add(DbContext context, Dictionary<string, object> row, PendingMessage pending)
    {
        FollowTransaction(context);
        if (_latest is { HasUnsavedMessages: null } transaction)
        {
            transaction.Enlist(() => Unseen.Exists(message => message.SentIn == transaction && message.IsPending));
        }

        var rows = context.Set<Dictionary<string, object>>(OutboxModel.EntityName);
        rows.Add(row);
        _messages.Add(new(rows, row, pending) { SentIn = _latest });
        RemoveReplaced([_messages[^1]]); // an interceptor sends after the outbox has seen the start of the save
    }

    /// <summary>Returns the function for a rollback to a new savepoint. It returns whether earlier messages were lost.</summary>
    public Func<bool> Mark(DbContext context)
    {
        FollowTransaction(context);
        _hasSavepoint = true;
        var (earlier, acceptedSaves) = (_messages.ToArray(), _acceptedSaves);
        var unsaved = _messages.FindAll(message => message is { IsRolledBack: false, IsPending: true });
        return () =>
        {
            RollBack(_messages.Except(earlier), _ => _acceptedSaves != acceptedSaves);
            var lost = unsaved.FindAll(message => message.WasSaved || message.Row.State == EntityState.Unchanged);
            lost.ForEach(message => Log(message, TableLog.EarlierMessageRolledBack));
            return lost.Count > 0;
        };
    }

    /// <summary>Decides which messages a save includes.</summary>
    public void BeginSave(DbContext context)
    {
        RollBackEnded();
        _repeated = _messages.FindAll(message => message is { IsRolledBack: true, IsPending: true });
        if (_repeated.Count > 0)
        {
            var changes = EntitySnapshot.GetChanges(context);
            _hasFurtherChanges = changes.Count > _attempt!.Count;
            if (!_attempt.IsRepeatedBy(changes))
            {
                var savesItsRows = changes.Exists(_attempt.Includes);
                _repeated.ForEach(message => Discard(message, savesItsRows ? TableLog.SaveNotRepeated : SendLog.MessageRolledBack));
                _repeated.Clear();
            }

            RemoveReplaced(Unseen);
        }

        MarkSeen(context, hasDetectedChanges: false);
    }

    /// <summary>Notices the end of a transaction and the start of the next. Call this before a send, a save and a commit.</summary>
    public void FollowTransaction(DbContext context)
    {
        // A key's own transaction does not count, because the context ends together with it.
        var identity = MeshExecutionStrategy.Find(context)?.Session is null
            ? (object?)ContextServices.FindTransaction(context)?.TransactionId ?? ContextServices.FindAmbientTransaction(context)
            : null;
        if (!Equals(identity, _latest?.Identity))
        {
            _latest = identity is null ? null : new(identity);
            RollBackEnded();
        }
    }

    /// <summary>Notes that a save includes all messages.</summary>
    /// <param name="context">The context.</param>
    /// <param name="hasDetectedChanges">Whether the save has detected the changes, which must not happen again while it runs.</param>
    public void MarkSeen(DbContext context, bool hasDetectedChanges)
    {
        _messages.ForEach(message => message.WasSeen = true);
        if (!_messages.Exists(message => _hasSavepoint || message.SentIn is not null))
        {
            return;
        }

        var tracker = context.ChangeTracker;
        var detectsChanges = tracker.AutoDetectChangesEnabled;
        tracker.AutoDetectChangesEnabled = detectsChanges && !hasDetectedChanges;
        try
        {
            _attempt = new(EntitySnapshot.GetChanges(context));
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = detectsChanges;
        }
    }

    /// <summary>Returns the messages of a successful save, and stops tracking those whose changes the context has accepted.</summary>
    public List<OutgoingMessage> TakeSaved(DbContext context, bool hasWritten)
    {
        var saved = _messages.ConvertAll(message => message.Message);
        _repeated.Clear();

        // After SaveChanges(acceptAllChangesOnSuccess: false), a row stays tracked, and a retry saves it again.
        foreach (var message in _messages.Where(message => !message.IsPending))
        {
            (message.WasSaved, message.Row.State) = (true, EntityState.Detached);
        }

        _messages.RemoveAll(message => message.WasSaved);
        if (hasWritten && _messages.Count == 0)
        {
            _acceptedSaves++;
            _latest?.HasAcceptedChanges = true;
        }
        else if (_messages is [.., { WasSeen: true }])
        {
            MarkSeen(context, hasDetectedChanges: true); // the save has generated values
        }

        return saved;
    }

    public void OnCommitted(Guid transactionId) => _latest?.IsCommitted |= transactionId.Equals(_latest.Identity);

    /// <summary>Called when the context is disposed of, which can be before the end of its <see cref="TransactionScope"/>.</summary>
    public void Clear()
    {
        _latest?.HasUnsavedMessages = static () => false; // a pooled context will serve another request
        Unseen.ForEach(message => message.SentIn?.HasUnsavedMessages = static () => true);
        _messages.Clear();
        _repeated.Clear();
        (_latest, _attempt, _hasSavepoint) = (null, null, false);
    }

    private void RollBackEnded() => RollBack(
        _messages.Where(message => message.SentIn is { IsCommitted: false } sentIn
            && (sentIn.Identity is Transaction ? sentIn.HasEnded : sentIn != _latest)),
        message => message.SentIn!.HasAcceptedChanges);

    /// <summary>Discards the messages that no save can repeat. Also forgets the rows that the application has detached.</summary>
    private void RollBack(IEnumerable<TrackedMessage> messages, Predicate<TrackedMessage> hasLostAcceptedChanges)
    {
        _repeated.Clear();
        foreach (var message in messages.Where(message => message.IsPending).ToList())
        {
            message.IsRolledBack = true;
            if (!message.WasSeen || hasLostAcceptedChanges(message))
            {
                Discard(message, SendLog.MessageRolledBack);
            }
        }

        _messages.RemoveAll(message => message.Row.State == EntityState.Detached);
    }

    /// <summary>A repeated save must not store a message twice. With further changes, each send can belong to a row of its own.</summary>
    private void RemoveReplaced(List<TrackedMessage> sent)
    {
        if (_repeated.Count > 0)
        {
            sent.RemoveAll(message => TryReplace(message, mustBeSame: true));
            sent.ForEach(message => TryReplace(message, mustBeSame: false));
        }
    }

    private bool TryReplace(TrackedMessage message, bool mustBeSame)
    {
        var earlier = _repeated.Find(one => one.Message.To == message.Message.To && one.Message.Method == message.Message.Method
            && (!mustBeSame || one.IsSameSend(message)));
        if (earlier is null)
        {
            return false;
        }

        _repeated.Remove(earlier);
        if (_hasFurtherChanges)
        {
            Log(message, SendLog.SentAfterFailedSave);
        }
        else
        {
            Discard(earlier, mustBeSame ? SendLog.MessageRolledBack : TableLog.SaveNotRepeated);
        }

        return true;
    }

    private void Discard(TrackedMessage message, Action<ILogger, string, string> log)
    {
        message.Row.State = EntityState.Detached;
        _messages.Remove(message);
        Log(message, log);
    }

    private void Log(TrackedMessage tracked, Action<ILogger, string, string> log) =>
        log(Outbox.Messages.GetLog(tracked.Message), StoredCall.GetMethod(tracked.Message.Method), tracked.Message.To.Service);
}
