using System.Data;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.TypedServices;

/// <summary>The outbox of a node, for ADO.NET and for the package <c>Mesh.EntityFrameworkCore</c>. Thread-safe.</summary>
/// <param name="external">Records the messages.</param>
/// <param name="clock">The clock of the IDs.</param>
internal sealed class MeshOutbox(ExternalMessages external, TimeProvider clock) : IMeshOutbox
{
    private readonly AscendingIds _ids = new(clock);

    public ExternalMessages Messages => external;

    /// <exception cref="InvalidOperationException">The node's store is not PostgreSQL.</exception>
    /// <exception cref="MeshException">The store is not open.</exception>
    public OutboxAddress GetAddress() => external.GetStore().Inbox.Outbox ?? throw new InvalidOperationException(
        "Cannot send messages from a database transaction, because the node's store is not PostgreSQL. Configure the application's "
        + "database as the store (UsePostgresCluster or UsePostgres), or send with IMesh.SendAsync.");

    /// <summary>Gives a message its ID, which must stay the same when the application repeats the insert.</summary>
    public OutgoingMessage AddId(OutgoingMessage message) => message with { Id = _ids.Next() };

    /// <inheritdoc/>
    public async ValueTask<IOutboxReceipt> WriteAsync(
        IDbTransaction transaction, Action<IOutgoingMessages> write, CancellationToken cancellationToken = default)
    {
        var open = Validate(transaction);
        ExternalMessages.ThrowIfInStatefulMethod("IMeshOutbox");
        var address = GetAddress();
        OutgoingMessage[] messages = [.. external.Record(write, context: null).Select(AddId)];
        if (messages.Length > 0)
        {
            await external.ThrowIfMailboxFullAsync(messages).ConfigureAwait(false);
            try
            {
                await PostgresOutbox.InsertAsync(open, address, messages, cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException error) when (PostgresOutbox.Explain(error, address) is { } explanation)
            {
                throw new InvalidOperationException(explanation, error);
            }
        }

        return new Receipt(external, messages);
    }

    private static NpgsqlTransaction Validate(IDbTransaction? transaction)
    {
        const string Remedy = "Begin a transaction, and pass it before its commit. To send without a transaction, use IMesh.SendAsync.";
        if (transaction is null)
        {
            throw new ArgumentNullException(nameof(transaction), $"Cannot write messages without a transaction. {Remedy}");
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
            throw new InvalidOperationException($"Cannot write messages in a transaction that has ended. {Remedy}", exception);
        }
    }

    private sealed class Receipt(ExternalMessages external, OutgoingMessage[] messages) : IOutboxReceipt
    {
        public void Notify() => external.Notify(messages);
    }
}
