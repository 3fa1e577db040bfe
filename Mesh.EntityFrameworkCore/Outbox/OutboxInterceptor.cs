using System.Data.Common;
using System.Runtime.ExceptionServices;
using System.Transactions;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.TypedServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Follows the messages of one context through <c>SaveChanges</c>, and notifies their receivers after the commit.</summary>
/// <remarks>The change tracker decides what is stored. A missed notification only delays a message until the sweep finds it.</remarks>
internal sealed class OutboxInterceptor
    : DbCommandInterceptor, ISaveChangesInterceptor, IDbTransactionInterceptor, IResettableService, IDisposable
{
    public const string Operation = "DbContext.Messages()";

    private readonly List<(Dictionary<string, object> Row, OutgoingMessage Message)> _tracked = [];
    private (Guid TransactionId, List<OutgoingMessage> Messages)? _uncommitted;
    private MeshOutbox _outbox = null!; // these two are set before the first message is tracked
    private OutboxAddress _address = null!;
    private int _unseen; // the number of messages at the end of the list that no save has seen
    private bool _isSaveUnfinished; // a flag, because EF Core reports only some failures to an interceptor
    private bool _hasCheckedKeys; // since the last save
    private Guid? _lastSentIn; // the transaction that was open at the last send

    public IOutgoingMessages CreateRecorder(DbContext context, MeshOutbox outbox)
    {
        (_outbox, _address) = (outbox, outbox.GetAddress());
        if (context.Model.FindEntityType(OutboxModel.EntityName) is null)
        {
            throw new InvalidOperationException(
                $"Cannot send messages from {context.GetType().Name}, because its compiled model lacks the outbox. Call UseMeshOutbox() "
                + "in the design-time options too, and compile the model again.");
        }

        var lease = context.ContextId;
        return outbox.Messages.CreateRecorder(context: null, message => Add(context, lease, message));
    }

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        BeginSaveAsync(eventData.Context!).AsTask().GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        await BeginSaveAsync(eventData.Context!).ConfigureAwait(false);
        return result;
    }

    public override InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result)
    {
        PrepareCommandAsync(command, eventData).AsTask().GetAwaiter().GetResult();
        return result;
    }

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        await PrepareCommandAsync(command, eventData).ConfigureAwait(false);
        return result;
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        (_isSaveUnfinished, _hasCheckedKeys) = (false, false);
        if (_tracked.Count > 0)
        {
            NotifyAfterCommit(eventData.Context!, TakeSaved(eventData.Context!));
        }

        return result;
    }

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        if (_tracked.Count == 0)
        {
            return;
        }

        _isSaveUnfinished = true;
        if (eventData.Exception is DbUpdateException { InnerException: MeshException refusal })
        {
            ExceptionDispatchInfo.Throw(refusal); // from PrepareCommandAsync
        }

        if (eventData.Exception is DbUpdateException { InnerException: PostgresException error } failure
            && PostgresOutbox.Explain(error, _address) is { } explanation)
        {
            throw new DbUpdateException(explanation, error, failure.Entries);
        }
    }

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (_unseen > 0 && eventData.Context is { } context && IsAnyPending(context, _unseen))
        {
            throw new InvalidOperationException(
                $"Cannot commit the transaction of {context.GetType().Name}, because the context has unsaved messages. The transaction "
                + "would store its changes without them. Call SaveChanges before the commit.");
        }

        return result;
    }

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (_uncommitted is var (transactionId, messages) && transactionId == eventData.TransactionId)
        {
            _outbox.Messages.Notify(messages);
        }

        _uncommitted = null;
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    /// <summary>Called when the context returns to its pool.</summary>
    public void ResetState()
    {
        if (_unseen > 0 && _tracked is [.., var (_, last)])
        {
            _outbox.Messages.GetLog(last).MessagesNotSaved(_unseen, last.Method, last.To.Service);
        }

        _tracked.Clear();
        _uncommitted = null;
        (_unseen, _isSaveUnfinished, _hasCheckedKeys) = (0, false, false);
    }

    public void Dispose() => ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }

    private static DbSet<Dictionary<string, object>> GetRows(DbContext context) =>
        context.Set<Dictionary<string, object>>(OutboxModel.EntityName);

    private void Add(DbContext context, DbContextId lease, OutgoingMessage message)
    {
        ExternalMessages.ThrowIfInStatefulMethod(Operation);
        ObjectDisposedException.ThrowIf(context.ContextId != lease, context); // a pooled context may serve another request by now
        message = _outbox.AddId(message);
        var row = OutboxModel.CreateRow(message, _address);
        WarnOfMistakes(context, row, message);
        GetRows(context).Add(row);
        _tracked.Add((row, message));
        _unseen++;
    }

    /// <summary>Only warns, because a correct application can do each of these things on purpose.</summary>
    private void WarnOfMistakes(DbContext context, Dictionary<string, object> row, OutgoingMessage message)
    {
        var transactionId = context.Database.CurrentTransaction?.TransactionId;
        var wasRolledBack = _unseen > 0 && _lastSentIn is not null && _lastSentIn != transactionId;
        if ((_isSaveUnfinished || wasRolledBack) && IsAnyPending(context, _tracked.Count))
        {
            _outbox.Messages.GetLog(message).SentAfterFailedSave(message.Method, message.To.Service);
        }

        (_isSaveUnfinished, _lastSentIn) = (false, transactionId);
        if (!_hasCheckedKeys && UnsetIds.AppearIn(message.To.Key, (string)row["body"]))
        {
            _hasCheckedKeys = true;
            if (UnsetIds.FindEntity(context) is { } entity)
            {
                _outbox.Messages.GetLog(message).KeyNotGenerated(message.Method, message.To.Service, entity);
            }
        }
    }

    /// <summary>Returns whether the next save would store one of the latest messages.</summary>
    private bool IsAnyPending(DbContext context, int latest) =>
        _tracked.TakeLast(latest).Any(one => GetRows(context).Entry(one.Row).State == EntityState.Added);

    private async ValueTask BeginSaveAsync(DbContext context)
    {
        if (_tracked.Count == 0)
        {
            return;
        }

        var rows = GetRows(context);
        _tracked.RemoveAll(one => rows.Entry(one.Row).State == EntityState.Detached);
        var hasFailedBefore = _isSaveUnfinished;
        _isSaveUnfinished = true;
        await ValidateAsync(_tracked.Count).ConfigureAwait(false);
        _isSaveUnfinished = hasFailedBefore; // the application's interceptors run next, and may send
    }

    private ValueTask PrepareCommandAsync(DbCommand command, CommandEventData eventData)
    {
        if (_tracked.Count == 0 || eventData.CommandSource != CommandSource.SaveChanges)
        {
            return default;
        }

        _isSaveUnfinished = true;
        command.CommandText = command.CommandText.Replace(
            OutboxModel.PlaceholderName, $"{_address.Schema}.{PostgresInboxSchema.View}", StringComparison.Ordinal);
        return _unseen > 0 ? ValidateAsync(_unseen) : default; // an interceptor of the application has sent these during the save
    }

    private ValueTask ValidateAsync(int latest)
    {
        _unseen = 0;
        return _outbox.Messages.ThrowIfMailboxFullAsync([.. _tracked.TakeLast(latest).Select(one => one.Message)]);
    }

    /// <summary>Returns the tracked messages, and stops tracking those whose changes the context has accepted.</summary>
    private List<OutgoingMessage> TakeSaved(DbContext context)
    {
        var rows = GetRows(context);
        var saved = _tracked.ConvertAll(one => one.Message);
        _tracked.RemoveAll(one =>
        {
            var entry = rows.Entry(one.Row);
            if (entry.State == EntityState.Added)
            {
                return false; // after SaveChanges(acceptAllChangesOnSuccess: false), a retry saves the row again
            }

            entry.State = EntityState.Detached;
            return true;
        });
        return saved;
    }

    private void NotifyAfterCommit(DbContext context, List<OutgoingMessage> saved)
    {
        var messages = _outbox.Messages;
        if (context.Database.CurrentTransaction is { } transaction)
        {
            if (_uncommitted?.TransactionId != transaction.TransactionId)
            {
                _uncommitted = (transaction.TransactionId, []);
            }

            _uncommitted!.Value.Messages.AddRange(saved);
        }
        else if ((context.Database.GetEnlistedTransaction() ?? Transaction.Current) is { } ambient)
        {
            ambient.TransactionCompleted += (_, completed) =>
            {
                if (completed.Transaction?.TransactionInformation.Status == TransactionStatus.Committed)
                {
                    messages.Notify(saved);
                }
            };
        }
        else
        {
            messages.Notify(saved);
        }
    }
}
