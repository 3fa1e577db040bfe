using System.Transactions;
using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.MailDelivery;
using Mesh.Persistence;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.Logging;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>A message that a context tracks as a row.</summary>
internal sealed class TrackedMessage(DbSet<Dictionary<string, object>> rows, Dictionary<string, object> values, PendingMessage pending)
{
    /// <summary>Looked up each time, because an entry keeps its state after <see cref="ChangeTracker.Clear"/>.</summary>
    public EntityEntry Row => rows.Entry(values);

    public object Entity => values;

    public PendingMessage Pending => pending;

    public OutgoingMessage Message => pending.Message;

    public bool IsPending => Row.State == EntityState.Added;

    /// <summary>The transaction that was open at the send; null for none, and in a key's method.</summary>
    public ObservedTransaction? SentIn { get; init; }

    /// <summary>Whether a transaction or savepoint of the application was open at the send.</summary>
    public bool CanBeRolledBack { get; init; }

    /// <summary>Whether a save has tried to store the message.</summary>
    public bool WasSeen { get; set; }

    /// <summary>Whether a save has written the message, and the context has accepted that.</summary>
    public bool WasSaved { get; set; }

    /// <summary>Whether the message was rolled back, so that only a repeated save can store it.</summary>
    public bool IsRolledBack { get; set; }

    /// <summary>Whether that rollback was <c>RollbackToSavepoint</c>.</summary>
    public bool IsRolledBackToName { get; set; }

    /// <summary>Whether that rollback has also undone changes of the key, which no save repeats.</summary>
    public bool HasLostKeyChanges { get; set; }

    /// <summary>Compares the receivers and the methods. The keys of two jobs do not count, because a repeated job has a new key.</summary>
    public bool HasSameTarget(TrackedMessage other) => Message.Method == other.Message.Method
        && pending.Call.Method == other.Pending.Call.Method // a delayed message is stored under its name
        && (pending.IsJob && other.Pending.IsJob ? Message.To.Service == other.Message.To.Service : Message.To == other.Message.To);

    public bool IsSameSend(TrackedMessage other) => HasSameTarget(other)
        && pending.Call.Context?.Identity == other.Pending.Call.Context?.Identity
        && pending.Call.Arguments.AsSpan().SequenceEqual(other.Pending.Call.Arguments);
}

/// <summary>The unsaved messages of one context. A message ends with the transaction or savepoint in which it was sent.</summary>
/// <remarks>
/// There is one exception: a repeated save keeps its messages. An override of <c>SaveChanges</c> takes each domain event only once, so an
/// execution strategy would otherwise store the rows without their events. <see cref="OnRollback"/> decides which save is a repetition.
/// </remarks>
internal sealed class TrackedMessages
{
    private readonly List<TrackedMessage> _messages = [];
    private ObservedTransaction? _latest;
    private Dictionary<object, EntitySnapshot>? _attempt; // the changes of the latest save whose messages can be rolled back
    private TrackedMessage[] _lostWithState = [];
    private List<TrackedMessage> _repeated = []; // the rolled-back messages in the running save
    private bool _hasFurtherChanges; // whether the running save has more changes than the save that it repeats
    private int _acceptedSaves;

    public IReadOnlyList<TrackedMessage> All => _messages;

    /// <summary>The messages that no save has seen. They are at the end of the list.</summary>
    public List<TrackedMessage> Unseen => _messages[(_messages.FindLastIndex(message => message.WasSeen) + 1)..];

    /// <inheritdoc cref="IContextOutbox.HasLostMessagesOfState"/>
    public bool HasLostMessagesOfState => _lostWithState.Length > 0;

    /// <summary>Has the log. Set before the first message is added.</summary>
    public MeshOutbox Outbox { get; set; } = null!;

    /// <summary>Set before each message is added. Only <see cref="OnRollback.Unspecified"/> compares values.</summary>
    public OnRollback OnRollback { get; set; }

    public CommittedMessages Committed { get; } = new();

    public OrphanedChanges Orphaned { get; } = new();

    private bool ComparesValues => OnRollback == OnRollback.Unspecified;

    public void Add(DbContext context, Dictionary<string, object> row, PendingMessage pending)
    {
        FollowTransaction(context);
        if (_latest is { Identity: Transaction ambient, HasUnsavedMessages: null } transaction)
        {
            var tracker = context.GetService<IUpdateAdapterFactory>().Create(); // works while the context is being disposed of
            transaction.Enlist(ambient, () => Unseen.Exists(message => message.SentIn == transaction
                && tracker.Entries.Any(entry => entry.ToEntityEntry().Entity == message.Entity)));
        }

        var rows = context.Set<Dictionary<string, object>>(OutboxModel.EntityName);
        rows.Add(row);
        var canBeRolledBack = _latest is not null || MeshExecutionStrategy.Find(context)?.Session is { Transactions.HasSavepoints: true };
        var added = new TrackedMessage(rows, row, pending) { SentIn = _latest, CanBeRolledBack = canBeRolledBack };
        _messages.Add(added);
        _lostWithState = HasLostMessagesOfState ? GetStillLost(added) : [];
        RemoveReplaced([added]); // an interceptor sends after the outbox has seen the start of the save
    }

    /// <inheritdoc cref="IContextOutbox.Mark"/>
    public Action<bool> Mark(DbContext context, bool isNamed, bool guardsState)
    {
        FollowTransaction(context);
        var (earlier, acceptedSaves, lostEarlier) = (_messages.ToArray(), _acceptedSaves, _lostWithState);
        var unsaved = _messages.FindAll(message => message is { IsRolledBack: false, IsPending: true });
        var undoCommitted = Committed.Mark();
        return hasUndoneKeyChanges =>
        {
            undoCommitted();

            // RollbackToSavepoint leaves unsaved rows in the context.
            var later = isNamed && OnRollback == OnRollback.KeepState ? [] : _messages.Except(earlier).ToList();
            later.ForEach(message => message.IsRolledBackToName = isNamed);
            later.ForEach(message => message.HasLostKeyChanges |= hasUndoneKeyChanges);
            RollBack(context, later, _ => _acceptedSaves != acceptedSaves);
            var lost = unsaved.FindAll(message => message.WasSaved || message.Row.State == EntityState.Unchanged);
            lost.ForEach(message => Log(message, TableLog.EarlierChangeRolledBack));
            _lostWithState = guardsState ? [.. lostEarlier, .. lost] : lostEarlier;
        };
    }

    /// <summary>Decides which messages a save includes.</summary>
    public void BeginSave(DbContext context)
    {
        RollBackEnded(context);
        Orphaned.ThrowIfSaved(context);
        _repeated = _messages.FindAll(message => message is { IsRolledBack: true, IsPending: true });
        if (_repeated.Count > 0)
        {
            var changes = EntitySnapshot.GetChanges(context);
            _hasFurtherChanges = changes.Count > _attempt!.Count;
            changes.RemoveAll(entry => !_attempt.ContainsKey(entry.Entity));
            if (changes.Count == 0)
            {
                _repeated.ForEach(DiscardRolledBack);
                _repeated.Clear();
            }
            else if (!IsRepetition(changes))
            {
                _repeated.ForEach(message => Discard(
                    message, ComparesValues && Unseen.Exists(message.IsSameSend) ? SendLog.MessageRolledBack : TableLog.SaveNotRepeated));
                _repeated.Clear();
            }

            RemoveReplaced(Unseen);
            if (_repeated.Count > 0 && changes.Find(entry => !ComparesValues || !_attempt[entry.Entity].Matches(entry)) is { } renewed)
            {
                var (kept, entity) = (_repeated[0].Message, renewed.Metadata.DisplayName());
                Outbox.Messages.GetLog(kept).MessageKept(MessageCodec.ReadSentMethod(kept), kept.To.Service, entity);
            }
        }

        MarkSeen(context, hasDetectedChanges: false);
        Committed.OnSaving();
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
            RollBackEnded(context);
        }
    }

    /// <summary>Notes that a save includes all messages.</summary>
    /// <param name="context">The context.</param>
    /// <param name="hasDetectedChanges">Whether the save has detected the changes, which must not happen again while it runs.</param>
    public void MarkSeen(DbContext context, bool hasDetectedChanges)
    {
        _messages.ForEach(message => message.WasSeen = true);
        if (!_messages.Exists(message => message.CanBeRolledBack))
        {
            return;
        }

        var tracker = context.ChangeTracker;
        var detectsChanges = tracker.AutoDetectChangesEnabled;
        tracker.AutoDetectChangesEnabled = detectsChanges && !hasDetectedChanges;
        try
        {
            _attempt = EntitySnapshot.GetChanges(context).ToDictionary<EntityEntry, object, EntitySnapshot>(
                entry => entry.Entity, entry => new(entry), ReferenceEqualityComparer.Instance);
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
        Committed.OnSaved();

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
        Unseen.ForEach(message => message.SentIn?.OnContextDisposed());
        _latest?.OnContextDisposed();
        _messages.Clear();
        _repeated.Clear();
        Committed.Clear();
        Orphaned.Clear();
        (_latest, _attempt, _lostWithState) = (null, null, []);
    }

    /// <summary>Whether a save repeats the rolled-back save, given its changes of that save's entities.</summary>
    private bool IsRepetition(List<EntityEntry> changes) =>
        changes.Count == _attempt!.Count && (!ComparesValues || changes.TrueForAll(entry => _attempt[entry.Entity].IsRepeatedBy(entry)));

    /// <summary>A message stands for all lost messages to its receiver and method. A job stands for only one equal job.</summary>
    private TrackedMessage[] GetStillLost(TrackedMessage added)
    {
        var equal = Array.Find(_lostWithState, added.IsSameSend);
        return Array.FindAll(_lostWithState, lost => added.Pending.IsJob ? lost != equal : !lost.HasSameTarget(added));
    }

    private void RollBackEnded(DbContext context) => RollBack(
        context,
        _messages.Where(message => message.SentIn is { IsCommitted: false } sentIn
            && (sentIn.Identity is Transaction ? sentIn.HasEnded : sentIn != _latest)),
        message => message.SentIn!.HasAcceptedChanges);

    /// <summary>Discards the messages that no save can repeat. Also forgets the rows that the application has detached.</summary>
    private void RollBack(DbContext context, IEnumerable<TrackedMessage> messages, Predicate<TrackedMessage> hasLostAcceptedChanges)
    {
        _repeated.Clear();
        var pending = messages.Where(message => message.IsPending).ToList();
        if (OnRollback == OnRollback.RestoreState && pending.Count > 0)
        {
            // A message that a save has seen belongs to the changes of that save. Any change may belong to another message.
            var changed = EntitySnapshot.GetChanges(context).Select(entry => entry.Entity);
            Orphaned.Add(context, pending[^1].WasSeen ? changed.Where(_attempt!.ContainsKey) : changed, pending[^1].Message);
        }

        foreach (var message in pending)
        {
            message.IsRolledBack = true;
            if (!message.WasSeen || OnRollback == OnRollback.RestoreState || hasLostAcceptedChanges(message))
            {
                DiscardRolledBack(message);
            }
        }

        _messages.RemoveAll(message => message.Row.State == EntityState.Detached);
    }

    /// <summary>A repeated save must not store a message twice. With further changes, each send can belong to a row of its own.</summary>
    private void RemoveReplaced(List<TrackedMessage> sent)
    {
        if (_repeated.Count > 0)
        {
            sent.RemoveAll(message => ComparesValues && TryReplace(message, mustBeSame: true));
            sent.ForEach(message => TryReplace(message, mustBeSame: false));
        }
    }

    private bool TryReplace(TrackedMessage message, bool mustBeSame)
    {
        var earlier = _repeated.Find(one => mustBeSame ? one.IsSameSend(message) : one.HasSameTarget(message));
        if (earlier is null)
        {
            return false;
        }

        _repeated.Remove(earlier);
        var isKnownToDiffer = ComparesValues && !mustBeSame;
        if (_hasFurtherChanges || (message.Pending.IsJob && isKnownToDiffer)) // a job has no receiver that tells what it is for
        {
            Log(message, SendLog.SentAfterFailedSave);
        }
        else
        {
            Discard(earlier, isKnownToDiffer ? TableLog.SaveNotRepeated : SendLog.MessageRolledBack);
        }

        return true;
    }

    private void DiscardRolledBack(TrackedMessage message) =>
        Discard(message, message.IsRolledBackToName ? TableLog.SavepointDiscardedMessage : SendLog.MessageRolledBack);

    private void Discard(TrackedMessage message, Action<ILogger, string, string> log)
    {
        message.Row.State = EntityState.Detached;
        _messages.Remove(message);
        Log(message, log);
    }

    private void Log(TrackedMessage tracked, Action<ILogger, string, string> log) =>
        log(Outbox.Messages.GetLog(tracked.Message), MessageCodec.ReadSentMethod(tracked.Message), tracked.Message.To.Service);
}
