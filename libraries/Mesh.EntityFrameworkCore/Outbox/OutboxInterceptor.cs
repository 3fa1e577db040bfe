using System.Data.Common;
using System.Runtime.ExceptionServices;
using Mesh.Background;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Adds the messages of one context, and follows them through <c>SaveChanges</c>. The change tracker decides what is stored.</summary>
internal sealed class OutboxInterceptor : DbCommandInterceptor, ISaveChangesInterceptor, IResettableService, IDisposable
{
    private readonly TrackedMessages _tracked = new();
    private readonly UnsetIds _unsetIds = new();
    private OutboxAddress? _address; // set by the first save that has a message
    private AppendedMessages? _attempt; // the last attempt of a save that has not succeeded yet
    private bool _isSaveUnfinished; // a flag, because EF Core reports only some failures to an interceptor
    private bool _isInKey; // Mesh saves such a context, unless its method has failed

    public OutboxTransactions Transactions => field ??= new(_tracked);

    public IOutgoingMessages CreateRecorder(DbContext context, MeshOutbox outbox)
    {
        var sender = GetSender(context);
        outbox.ThrowIfUnsupported();
        _tracked.Outbox = outbox;
        if (context.Model.FindEntityType(OutboxModel.EntityName) is null)
        {
            throw new InvalidOperationException(
                $"Cannot send messages from {context.GetType().Name}, because its compiled model lacks the outbox. Call UseMeshOutbox() "
                + "in the design-time options too, and compile the model again.");
        }

        var lease = context.ContextId;
        return outbox.Messages.CreateRecorder(context: null, sender, message => Add(context, lease, message));
    }

    /// <summary>Called for each attempt of a save that has messages.</summary>
    public AppendedMessages BeginAttempt(DbContext context, List<OutgoingMessage> messages) => _tracked.All.Count == 0
        ? throw new InvalidOperationException(
            $"Cannot store the message '{messages[0].Method}' to '{messages[0].To.Service}', because it was discarded, or belongs to another "
            + "context. Send the message again with Messages().")
        : _attempt = new(context, messages, _tracked.Outbox.Messages.Store) { IsRepetition = _attempt?.Messages[0].Id == messages[0].Id };

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        BeginSaveAsync(eventData.Context!, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        await BeginSaveAsync(eventData.Context!, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public override InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result)
    {
        PrepareCommandAsync(command, eventData, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        return result;
    }

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        await PrepareCommandAsync(command, eventData, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public override InterceptionResult DataReaderClosing(DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result)
    {
        _attempt?.ReadAsync(command, eventData.DataReader, isAsync: false).GetAwaiter().GetResult();
        return result;
    }

    public override async ValueTask<InterceptionResult> DataReaderClosingAsync(
        DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result)
    {
        await (_attempt?.ReadAsync(command, eventData.DataReader, isAsync: true) ?? Task.CompletedTask).ConfigureAwait(false);
        return result;
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        (var attempt, _attempt, _isSaveUnfinished) = (_attempt, null, false);
        if (_tracked.TakeSaved(eventData.Context!) is { Count: > 0 } saved && attempt is not { HasStarted: true })
        {
            Transactions.NotifyAfterCommit(eventData.Context!, saved);
        }

        return result + (attempt is { IsExecuted: true } ? attempt.Messages.Count : 0);
    }

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        if (_tracked.All.Count == 0)
        {
            return;
        }

        OnSaveUnfinished(eventData.Context!);
        if (eventData.Exception is DbUpdateException { InnerException: MeshException refusal })
        {
            ExceptionDispatchInfo.Throw(refusal); // from PrepareCommandAsync
        }

        if (eventData.Exception is DbUpdateException { InnerException: PostgresException error } failure
            && _address is not null && PostgresOutbox.Explain(error, _address) is { } explanation)
        {
            throw new DbUpdateException(explanation, error, failure.Entries);
        }
    }

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    public void SaveChangesCanceled(DbContextEventData eventData) => OnSaveUnfinished(eventData.Context!);

    public Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesCanceled(eventData);
        return Task.CompletedTask;
    }

    /// <summary>Called when the context returns to its pool.</summary>
    public void ResetState()
    {
        if (!_isInKey && _tracked.Unseen is [.., { Message: var last }] unseen)
        {
            _tracked.Outbox.Messages.GetLog(last).MessagesNotSaved(unseen.Count, last.Method, last.To.Service);
        }

        _tracked.Clear();
        Transactions.Clear();
        (_attempt, _isSaveUnfinished) = (null, false);
    }

    public void Dispose() => ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }

    /// <exception cref="InvalidOperationException">The code is a stateful method, and the context is not part of its commit.</exception>
    private static DurableKey? GetSender(DbContext context)
    {
        var sender = OutboxTransactions.FindCommit(context)?.Key;
        if (sender is null)
        {
            ExternalMessages.ThrowIfInStatefulMethod("DbContext.Messages()", ", or take IMeshDb<TContext> and use its context");
        }

        return sender;
    }

    private void Add(DbContext context, DbContextId lease, PendingMessage pending)
    {
        ObjectDisposedException.ThrowIf(context.ContextId != lease, context); // a pooled context may serve another request by now
        _ = GetSender(context);
        _isInKey = MeshExecutionStrategy.Find(context)?.Session is { Transactions.HasEnded: false };
        _tracked.FollowTransaction(context);
        if (_isSaveUnfinished && _tracked.All.FirstOrDefault(earlier => earlier.IsPending) is { } unsaved)
        {
            throw new InvalidOperationException(
                $"Cannot send '{pending.Call.Method}' to '{pending.Message.To.Service}', because the context still has the message {unsaved} "
                + "of a failed save, and the next save would store both. To repeat the work, call ChangeTracker.Clear() first. To keep "
                + "that message, call SaveChanges first.");
        }

        _isSaveUnfinished = false;
        _unsetIds.ThrowIfInSend(context, pending.Message.To, pending.Call);
        pending = _tracked.Outbox.AddId(pending);
        OutboxTransactions.FindCommit(context)?.OnSent(pending.Message, pending.Call);
        _tracked.Add(context, OutboxModel.CreateRow(pending.Message), pending);
        context.SaveChangesFailed -= OnSaveFailed;
        context.SaveChangesFailed += OnSaveFailed; // EF Core removes the handler when a context returns to its pool
    }

    /// <summary>EF Core reports a concurrency conflict to the context's event, but not to <see cref="SaveChangesFailed"/>.</summary>
    private void OnSaveFailed(object? context, SaveChangesFailedEventArgs failure)
    {
        if (failure.Exception is DbUpdateConcurrencyException)
        {
            OnSaveUnfinished((DbContext)context!);
        }
    }

    /// <summary>Records the save again, because the application's interceptors may have changed further entities.</summary>
    private void OnSaveUnfinished(DbContext context)
    {
        if (_tracked.All.Count > 0)
        {
            _isSaveUnfinished = true;
            _tracked.MarkSeen(context, hasDetectedChanges: true);
        }
    }

    private async ValueTask BeginSaveAsync(DbContext context, CancellationToken cancellationToken)
    {
        _attempt?.IsExecuted = false; // the commit of that attempt has failed
        if (ContextServices.IsNpgsql(context))
        {
            _tracked.FollowTransaction(context);
            var isForeign = _tracked.Latest is not null && !Transactions.IsCommitReported;
            _tracked.Stale.OnSaving(context, isForeign ? ObservedTransaction.OnlySavepoints : _tracked.Latest);
        }

        if (_tracked.All.Count == 0)
        {
            _tracked.Orphaned.ThrowIfInSave(context);
            return;
        }

        _tracked.BeginSave(context);
        var hasFailedBefore = _isSaveUnfinished;
        _isSaveUnfinished = true;
        await AdmitAsync(context, _tracked.All, cancellationToken).ConfigureAwait(false);
        _isSaveUnfinished = hasFailedBefore; // the application's interceptors run next, and may send
    }

    private async ValueTask PrepareCommandAsync(DbCommand command, CommandEventData eventData, CancellationToken cancellationToken)
    {
        if (_tracked.All.Count == 0 || eventData.CommandSource != CommandSource.SaveChanges)
        {
            return;
        }

        _isSaveUnfinished = true;
        if (_tracked.Unseen is { Count: > 0 } unseen) // an interceptor of the application has sent these during the save
        {
            await AdmitAsync(eventData.Context!, unseen, cancellationToken).ConfigureAwait(false);
            _tracked.MarkSeen(eventData.Context!, hasDetectedChanges: true);
        }

        if (_attempt is { AwaitsCommand: true })
        {
            _attempt.AppendTo(command, _address!);
        }
    }

    private async ValueTask AdmitAsync(DbContext context, IEnumerable<TrackedMessage> messages, CancellationToken cancellationToken)
    {
        PendingMessage[] pending = OutboxTransactions.FindCommit(context) is null ? [.. messages.Select(message => message.Pending)] : [];
        if (pending is [{ Message: var first }, ..] && _tracked.Stale.FindTracked(context)?.Metadata.DisplayName() is { } entity)
        {
            throw new InvalidOperationException(
                $"Cannot store the message '{first.Method}' to '{first.To.Service}', because its context still shows "
                + $"a rolled-back change of {entity} as stored. Call ChangeTracker.Clear() after the rollback, and then load, change and "
                + "send again.");
        }

        _address = await _tracked.Outbox.PrepareAsync(pending, cancellationToken).ConfigureAwait(false);
    }
}
