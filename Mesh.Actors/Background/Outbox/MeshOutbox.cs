using System.Data;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Background;

/// <summary>The outbox, for ADO.NET and for the package <c>Mesh.EntityFrameworkCore</c>. Thread-safe.</summary>
/// <param name="external">Records the messages.</param>
/// <param name="clock">The clock of the IDs.</param>
internal sealed class MeshOutbox(ExternalMessages external, TimeProvider clock) : IMeshOutbox
{
    private readonly AscendingIds _ids = new(clock);

    public ExternalMessages Messages => external;

    /// <exception cref="InvalidOperationException">The store is not PostgreSQL.</exception>
    public void ThrowIfUnsupported()
    {
        if (!external.Store.Provider.SupportsApplicationTables)
        {
            throw new InvalidOperationException(
                "Cannot send messages from a database transaction, because the node's store is not PostgreSQL. Configure the application's "
                + "database as the store (UsePostgresCluster or UsePostgres), or send with IMesh.SendAsync.");
        }
    }

    /// <summary>Gives a message its ID, which must stay the same when the application repeats the insert.</summary>
    public PendingMessage AddId(PendingMessage pending) => pending with { Message = pending.Message with { Id = _ids.Next() } };

    /// <summary>Admits messages, and returns where to insert them.</summary>
    /// <param name="messages">The messages, except those of a key's commit. That commit checks the mailboxes itself.</param>
    /// <param name="cancellationToken">Cancels the wait for the store.</param>
    public async ValueTask<OutboxAddress> PrepareAsync(IReadOnlyList<PendingMessage> messages, CancellationToken cancellationToken)
    {
        ResetFunction.OnOutboxUsed();
        var open = await external.Store.GetAsync(cancellationToken).ConfigureAwait(false);
        await external.AdmitAsync(open, messages, mayHoldConnection: true).ConfigureAwait(false);
        if (open.IsResetting)
        {
            await open.KeepInResetAsync(messages.Select(pending => pending.Message.Id!.Value), cancellationToken).ConfigureAwait(false);
        }

        return open.Inbox.Outbox ?? throw new InvalidOperationException(
            "Cannot send messages from a database transaction, because the table mesh_schema has no ID. Start a node on this database.");
    }

    /// <inheritdoc/>
    public async ValueTask<IOutboxReceipt> WriteAsync(
        IDbTransaction transaction, Action<IOutgoingMessages> write, CancellationToken cancellationToken = default)
    {
        var open = Validate(transaction);
        var commit = TablePart.FindOwner(open);
        if (commit is null)
        {
            ExternalMessages.ThrowIfInStatefulMethod("IMeshOutbox", ", or pass the transaction of IMeshTransaction");
        }

        ThrowIfUnsupported();
        PendingMessage[] recorded = [.. external.Record(write, context: null, commit?.Key).Select(AddId)];
        Array.ForEach(recorded, pending => commit?.OnSent(pending.Message, pending.Call));
        OutgoingMessage[] messages = [.. recorded.Select(pending => pending.Message)];
        if (messages.Length > 0)
        {
            var address = await PrepareAsync(commit is null ? recorded : [], cancellationToken).ConfigureAwait(false);
            try
            {
                await PostgresOutbox.InsertAsync(open, address, messages, cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException error) when (PostgresOutbox.Explain(error, address) is { } explanation)
            {
                throw new InvalidOperationException(explanation, error);
            }
        }

        commit?.OnInserted(messages);
        return new Receipt(external.Store, commit is null ? messages : []);
    }

    private static NpgsqlTransaction Validate(IDbTransaction? transaction)
    {
        var remedy = System.Transactions.Transaction.Current is null
            ? "Begin a transaction, and pass it before its commit. To send without a transaction, use IMesh.SendAsync."
            : "Replace the TransactionScope with the connection's BeginTransaction, and pass that transaction.";
        if (transaction is null)
        {
            throw new ArgumentNullException(nameof(transaction), $"Cannot write messages without a transaction. {remedy}");
        }

        if (transaction is not NpgsqlTransaction npgsql)
        {
            throw new ArgumentException(
                $"Cannot write messages in a {transaction.GetType().Name}. The outbox needs an NpgsqlTransaction in the node's database.",
                nameof(transaction));
        }

        try
        {
            // This property throws for a transaction that has ended. Npgsql would run the insert anyway, and commit it by itself.
            _ = npgsql.IsolationLevel;
            return npgsql;
        }
        catch (InvalidOperationException exception)
        {
            throw new InvalidOperationException($"Cannot write messages in a transaction that has ended. {remedy}", exception);
        }
    }

    private sealed class Receipt(SenderStore store, OutgoingMessage[] messages) : IOutboxReceipt
    {
        public void Notify() => store.Notify(messages);
    }
}
