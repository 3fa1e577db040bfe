using System.Transactions;
using Mesh.Background;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The unsaved messages of one context. A message ends with the transaction or savepoint in which it was sent.</summary>
internal sealed class TrackedMessages
{
    private readonly List<TrackedMessage> _messages = [];
    private TrackedMessage[] _lost = [];
    private ObservedTransaction? _latest;

    public IReadOnlyList<TrackedMessage> All => _messages;

    /// <summary>The messages that no save has seen. They are at the end of the list.</summary>
    public List<TrackedMessage> Unseen => _messages[(_messages.FindLastIndex(message => message.WasSeen) + 1)..];

    /// <summary>Set before the first message is added.</summary>
    public MeshOutbox Outbox { get; set; } = null!;

    public CommittedMessages Committed { get; } = new();

    public OrphanedChanges Orphaned { get; } = new();

    public StaleEntities Stale { get; private set; } = new();

    /// <summary>The transaction at the last call of <see cref="FollowTransaction"/>; null for none, and in a key's method.</summary>
    public ObservedTransaction? Latest => _latest;

    /// <summary>A message from before a savepoint that a rollback has undone, and no later save has replaced.</summary>
    public TrackedMessage? Lost => _lost.FirstOrDefault();

    /// <summary>Adds a message. Call <see cref="FollowTransaction"/> first.</summary>
    public void Add(DbContext context, Dictionary<string, object> row, PendingMessage pending)
    {
        if (_latest is { Identity: Transaction ambient, HasUnsavedMessages: null } transaction)
        {
            var tracker = context.GetService<IUpdateAdapterFactory>().Create(); // works while the context is being disposed of
            transaction.Enlist(ambient, () => Unseen.Exists(message => message.SentIn == transaction
                && tracker.Entries.Any(entry => entry.ToEntityEntry().Entity == message.Entity)));
        }

        var rows = context.Set<Dictionary<string, object>>(OutboxModel.EntityName);
        rows.Add(row);
        var canBeRolledBack = _latest is not null || MeshExecutionStrategy.Find(context)?.Session is { Transactions.HasSavepoints: true };
        _messages.Add(new(rows, row, pending) { SentIn = _latest, CanBeRolledBack = canBeRolledBack });
    }

    /// <inheritdoc cref="IContextOutbox.Mark"/>
    public Action Mark(DbContext context)
    {
        FollowTransaction(context);
        var (earlier, unsaved) = (_messages.ToArray(), _messages.FindAll(message => message.IsPending));
        var (undoCommitted, undoSaves, lostEarlier) = (Committed.Mark(), Stale.Mark(), _lost);
        return () =>
        {
            undoCommitted();
            undoSaves();
            RollBack(context, _messages.Except(earlier));
            _lost = [.. lostEarlier, .. unsaved.Where(message => message.WasSaved || message.Row.State == EntityState.Unchanged)];
        };
    }

    /// <summary>Decides which messages a save includes.</summary>
    public void BeginSave(DbContext context)
    {
        RollBackEnded(context);
        Orphaned.ThrowIfInSave(context);
        if (_messages.Find(message => message.IsInDoubt) is { } inDoubt)
        {
            throw new InvalidOperationException(
                $"Cannot store the message {inDoubt}, because a rollback to a savepoint may cover it. Mesh cannot follow savepoints in a "
                + "context that replaces IRelationalTransactionFactory. Call ChangeTracker.Clear() after the rollback, and send again.");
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
            _lost = [];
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
            Orphaned.OnSaving(context);
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = detectsChanges;
        }
    }

    /// <summary>Returns the messages of a successful save, and stops tracking those whose changes the context has accepted.</summary>
    public List<OutgoingMessage> TakeSaved(DbContext context)
    {
        var saved = _messages.ConvertAll(message => message.Message);
        Committed.OnSaved();
        _lost = _lost.Length == 0 ? _lost : [.. _lost.Where(lost => !_messages.Except(_lost).Any(lost.HasSameTarget))];

        // After SaveChanges(acceptAllChangesOnSuccess: false), a row stays tracked, and a retry saves it again.
        foreach (var message in _messages.Where(message => !message.IsPending))
        {
            (message.WasSaved, message.Row.State) = (true, EntityState.Detached);
        }

        _messages.RemoveAll(message => message.WasSaved);
        if (_messages is [.., { WasSeen: true }])
        {
            MarkSeen(context, hasDetectedChanges: true); // the application's interceptors may have changed further entities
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
        Committed.Clear();
        Orphaned.Clear();
        Stale = new();
        (_latest, _lost) = (null, []);
    }

    private void RollBackEnded(DbContext context) => RollBack(
        context,
        _messages.Where(message => message.SentIn is { IsCommitted: false } sentIn
            && (sentIn.Identity is Transaction ? sentIn.HasEnded : sentIn != _latest)));

    /// <summary>Discards the unsaved messages of a rollback. Also forgets the rows that the application has detached.</summary>
    private void RollBack(DbContext context, IEnumerable<TrackedMessage> messages)
    {
        var pending = messages.Where(message => message.IsPending).ToList();
        if (pending is [.., var last])
        {
            Orphaned.OnRolledBack(context, last);
        }

        foreach (var message in pending)
        {
            message.Row.State = EntityState.Detached;
            Outbox.Messages.GetLog(message.Message).MessageRolledBack(message.Message.Method, message.Message.To.Service);
        }

        _messages.RemoveAll(message => message.Row.State == EntityState.Detached);
    }
}
