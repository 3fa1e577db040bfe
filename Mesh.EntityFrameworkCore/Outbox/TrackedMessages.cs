using System.Transactions;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.MailDelivery;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>A message that a context tracks as a row.</summary>
/// <param name="Rows">The context's set of such rows.</param>
/// <param name="Values">The row.</param>
/// <param name="Pending">The message.</param>
/// <param name="SentIn">The transaction that was open at the send; null for none.</param>
internal sealed record TrackedMessage(
    DbSet<Dictionary<string, object>> Rows, Dictionary<string, object> Values, PendingMessage Pending, ObservedTransaction? SentIn)
{
    /// <summary>Looked up each time, because an entry keeps its state after <see cref="ChangeTracker.Clear"/>.</summary>
    public EntityEntry Row => Rows.Entry(Values);

    public OutgoingMessage Message => Pending.Message;

    /// <summary>Whether a save has tried to store the message.</summary>
    public bool WasSeen { get; set; }
}

/// <summary>What the outbox knows about a transaction of the application.</summary>
/// <param name="identity">EF Core's ID of the transaction, or the transaction of a <see cref="TransactionScope"/>.</param>
internal sealed class ObservedTransaction(object identity)
{
    public object Identity => identity;

    public bool IsCommitted { get; set; }

    /// <summary>Known only for a <see cref="TransactionScope"/>. EF Core does not report the disposal of a transaction.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Whether the context has accepted changes in the transaction. A later save would not store those again.</summary>
    public bool HasAcceptedChanges { get; set; }

    /// <summary>The application's changes in the latest save that had messages.</summary>
    public List<EntityEntry> Changes { get; set; } = [];

    /// <summary>Whether the next save stores the same changes that this transaction has tried to store.</summary>
    public bool CanBeRepeated() => !HasAcceptedChanges && Changes.Count > 0
        && Changes.TrueForAll(entry => entry.State is not (EntityState.Unchanged or EntityState.Detached));
}

/// <summary>The unsaved messages of one context. A message ends with the transaction in which it was sent.</summary>
/// <remarks>
/// There is one exception: a repeated save keeps its messages. An override of <c>SaveChanges</c> takes each domain event only once, so an
/// execution strategy would otherwise store the rows without their events.
/// </remarks>
internal sealed class TrackedMessages
{
    private readonly List<TrackedMessage> _messages = [];
    private ObservedTransaction? _latest;
    private List<TrackedMessage> _repeatable = [];
    private bool _hasSaveBegun; // in the current transaction

    public IReadOnlyList<TrackedMessage> All => _messages;

    /// <summary>The messages that no save has seen. They are at the end of the list.</summary>
    public List<TrackedMessage> Unseen => _messages[(_messages.FindLastIndex(message => message.WasSeen) + 1)..];

    /// <summary>Called for each message that is discarded because of a rollback.</summary>
    public Action<OutgoingMessage>? OnDiscarded { get; set; }

    public void Add(DbContext context, Dictionary<string, object> row, PendingMessage pending)
    {
        var rows = context.Set<Dictionary<string, object>>(OutboxModel.EntityName);
        rows.Add(row);
        _messages.Add(new(rows, row, pending, _latest));
        if (_hasSaveBegun) // an interceptor sends after the outbox has seen the start of the save
        {
            RemoveReplaced(context, [_messages[^1]]);
        }
    }

    /// <summary>Decides which messages a save includes.</summary>
    public void BeginSave(DbContext context)
    {
        RemoveDiscarded();
        RemoveReplaced(context, Unseen);
        MarkSeen(context, hasDetectedChanges: false);
        _hasSaveBegun = true;
    }

    /// <summary>Notices the end of a transaction and the start of the next. Call this before a send, a save and a commit.</summary>
    public void FollowTransaction(DbContext context)
    {
        var identity = FindTransaction(context);
        if (Equals(identity, _latest?.Identity))
        {
            return;
        }

        _hasSaveBegun = false;
        var observed = _latest = identity is null ? null : new(identity);
        (identity as Transaction)?.TransactionCompleted += (_, completed) =>
        {
            observed!.IsCommitted = completed.Transaction?.TransactionInformation.Status == TransactionStatus.Committed;
            observed.HasEnded = true;
        };
        RemoveDiscarded();
    }

    /// <summary>Removes the messages of transactions that were rolled back, and the rows that the application has detached.</summary>
    private void RemoveDiscarded()
    {
        _repeatable = [];
        foreach (var transaction in _messages.Where(WasRolledBack).GroupBy(message => message.SentIn!))
        {
            var canBeRepeated = transaction.Key.CanBeRepeated();
            foreach (var message in transaction)
            {
                if (canBeRepeated && message.WasSeen)
                {
                    _repeatable.Add(message);
                    continue;
                }

                message.Row.State = EntityState.Detached;
                OnDiscarded?.Invoke(message.Message);
            }
        }

        _messages.RemoveAll(message => message.Row.State == EntityState.Detached);
    }

    /// <summary>Notes that a save includes all messages.</summary>
    /// <param name="context">The context.</param>
    /// <param name="hasDetectedChanges">Whether the save has detected the changes, which must not happen again while it runs.</param>
    public void MarkSeen(DbContext context, bool hasDetectedChanges)
    {
        _messages.ForEach(message => message.WasSeen = true);
        if (_latest is not { HasAcceptedChanges: false } transaction)
        {
            return;
        }

        var tracker = context.ChangeTracker;
        var detectsChanges = tracker.AutoDetectChangesEnabled;
        tracker.AutoDetectChangesEnabled = detectsChanges && !hasDetectedChanges;
        try
        {
            transaction.Changes = [.. GetChanges(context)];
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = detectsChanges;
        }
    }

    /// <summary>Returns the messages of a successful save, and stops tracking those whose changes the context has accepted.</summary>
    public List<OutgoingMessage> TakeSaved(bool hasWritten)
    {
        var saved = _messages.ConvertAll(message => message.Message);
        _messages.RemoveAll(TryDetach);
        _repeatable.Clear();
        _latest?.HasAcceptedChanges |= hasWritten && _messages.Count == 0;
        return saved;
    }

    public void OnCommitted(Guid transactionId) => _latest?.IsCommitted |= transactionId.Equals(_latest.Identity);

    public void Clear()
    {
        _messages.Clear();
        _repeatable.Clear();
        _latest = null;
    }

    /// <summary>After <c>SaveChanges(acceptAllChangesOnSuccess: false)</c>, a row stays tracked, and a retry saves it again.</summary>
    private static bool TryDetach(TrackedMessage message)
    {
        var row = message.Row;
        if (row.State == EntityState.Added)
        {
            return false;
        }

        row.State = EntityState.Detached;
        return true;
    }

    /// <summary>A key's own transaction does not count, because the context ends together with it.</summary>
    private static object? FindTransaction(DbContext context)
    {
        if (MeshExecutionStrategy.Find(context)?.Session is { } session)
        {
            return session.Transactions.Current?.TransactionId;
        }

        return (object?)ContextServices.FindTransaction(context)?.TransactionId ?? ContextServices.FindAmbientTransaction(context);
    }

    private static IEnumerable<EntityEntry> GetChanges(DbContext context) => context.ChangeTracker.Entries()
        .Where(entry => entry.State != EntityState.Unchanged && entry.Metadata.Name != OutboxModel.EntityName);

    /// <summary>A retry that sends again replaces its earlier message. Code that has changed further entities is no retry.</summary>
    private void RemoveReplaced(DbContext context, List<TrackedMessage> sent)
    {
        var changeCount = _repeatable.Count == 0 ? 0 : GetChanges(context).Count();
        foreach (var message in sent.Select(tracked => tracked.Message))
        {
            var earlier = _repeatable.Find(
                one => one.Message.To == message.To && one.Message.Method == message.Method && one.SentIn!.Changes.Count == changeCount);
            if (earlier is not null)
            {
                earlier.Row.State = EntityState.Detached;
                _repeatable.Remove(earlier);
                OnDiscarded?.Invoke(earlier.Message);
            }
        }
    }

    private bool WasRolledBack(TrackedMessage message) => message is { SentIn: { IsCommitted: false } sentIn, Row.State: EntityState.Added }
        && (sentIn.Identity is Transaction ? sentIn.HasEnded : sentIn != _latest);
}
