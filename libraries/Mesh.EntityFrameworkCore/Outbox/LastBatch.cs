using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The last batch of a save that has messages. The <see cref="OutboxInterceptor"/> appends them to the batch's command.</summary>
/// <param name="rows">EF Core's batch; null if only the messages are left.</param>
/// <param name="messages">The messages.</param>
/// <param name="context">The context.</param>
/// <param name="tables">The tables whose inserts need a transaction.</param>
internal sealed class LastBatch(ModificationCommandBatch? rows, AppendedMessages messages, DbContext context, SkippingTables tables)
    : ModificationCommandBatch
{
    public override IReadOnlyList<IReadOnlyModificationCommand> ModificationCommands => rows?.ModificationCommands ?? [];

    /// <summary>One command is atomic. But EF Core finds a concurrency conflict only after the command, so only an insert can do without.</summary>
    public override bool RequiresTransaction =>
        messages.IsPlain ? rows is not null && !IsOneInsert : rows is not null || messages.Messages.Count > 1;

    public override bool AreMoreBatchesExpected => false;

    private bool IsOneInsert => rows is ReaderModificationCommandBatch
    {
        RequiresTransaction: false,
        ModificationCommands: [{ EntityState: EntityState.Added, StoreStoredProcedure: null }],
    };

    public override bool TryAddCommand(IReadOnlyModificationCommand modificationCommand) => throw new NotSupportedException();

    public override void Complete(bool moreBatchesExpected) => throw new NotSupportedException();

    public override void Execute(IRelationalConnection connection) =>
        ExecuteAsync(connection, isAsync: false, CancellationToken.None).GetAwaiter().GetResult();

    public override Task ExecuteAsync(IRelationalConnection connection, CancellationToken cancellationToken = default) =>
        ExecuteAsync(connection, isAsync: true, cancellationToken);

    private async Task ExecuteAsync(IRelationalConnection connection, bool isAsync, CancellationToken cancellationToken)
    {
        var mustBegin = ModificationCommands is [var only] && !RequiresTransaction
            && connection.CurrentTransaction is null && ContextServices.FindAmbientTransaction(context) is null
            && await tables.CanSkipAsync(connection, only, isAsync, cancellationToken).ConfigureAwait(false);
        if (mustBegin && isAsync)
        {
            await using var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
            await ExecuteCommandsAsync(connection, isAsync, cancellationToken).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        using var synchronous = mustBegin ? connection.BeginTransaction() : null;
        await ExecuteCommandsAsync(connection, isAsync, cancellationToken).ConfigureAwait(false);
        synchronous?.Commit();
    }

    private async Task ExecuteCommandsAsync(IRelationalConnection connection, bool isAsync, CancellationToken cancellationToken)
    {
        messages.OnLastBatch();
        try
        {
            if (isAsync && rows is not null)
            {
                await rows.ExecuteAsync(connection, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                rows?.Execute(connection);
            }

            if (messages.AwaitsCommand)
            {
                await ExecuteEmptyAsync(connection, isAsync, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            if (messages.OnFailed(exception) && exception is DbUpdateConcurrencyException && !RequiresTransaction)
            {
                var (insert, first) = (ModificationCommands[0], messages.Messages[0]);
                tables.OnSkipped(connection, insert);
                throw new InvalidOperationException(
                    $"The message '{first.Method}' to '{first.To.Service}' is stored without its row, because a new trigger or rule of "
                    + $"{insert.TableName} has skipped that row. Further saves of this process have a transaction. Restart the other processes.",
                    exception);
            }

            throw;
        }

        messages.OnExecuted();
    }

    /// <summary>Runs a command without text, with the interceptors, the logs and the exceptions of a save.</summary>
    private async Task ExecuteEmptyAsync(IRelationalConnection connection, bool isAsync, CancellationToken cancellationToken)
    {
        var command = context.GetService<IRelationalCommandBuilderFactory>().Create().Build();
        var logger = context.GetService<IRelationalCommandDiagnosticsLogger>();
        var parameters = new RelationalCommandParameterObject(connection, null, null, context, logger, CommandSource.SaveChanges);
        try
        {
            if (isAsync)
            {
                var reader = await command.ExecuteReaderAsync(parameters, cancellationToken).ConfigureAwait(false);
                await reader.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                command.ExecuteReader(parameters).Dispose();
            }
        }
        catch (Exception exception) when (exception is not (DbUpdateException or OperationCanceledException))
        {
            throw new DbUpdateException(RelationalStrings.UpdateStoreException, exception);
        }
    }
}
