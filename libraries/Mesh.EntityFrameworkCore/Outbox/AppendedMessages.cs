using System.Data;
using System.Data.Common;
using Mesh.Background;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The messages of one attempt of a save. If the attempt is a single command, its only message may start at the commit.</summary>
/// <param name="context">The context, before the attempt opens its connection.</param>
/// <param name="messages">The messages, in their order.</param>
/// <param name="store">The store of the sender.</param>
internal sealed class AppendedMessages(DbContext context, List<OutgoingMessage> messages, SenderStore store)
{
    private DbCommand? _command;
    private bool _hasNoTransaction;
    private RunOffer? _offer;
    private bool _hasAnswer;
    private long? _marked;

    public IReadOnlyList<OutgoingMessage> Messages => messages;

    /// <summary>Whether Mesh knows all that happens to the command. An open connection can have a transaction that EF Core does not know.</summary>
    public bool IsPlain { get; } = context.GetService<IRelationalConnection>().DbConnection.State == ConnectionState.Closed
        && !IsInKey(context) && !ApplicationInterceptors.CanSeeCommands(context);

    /// <summary>Whether an earlier attempt had these messages. The node may still be searching for the mark of that attempt.</summary>
    public required bool IsRepetition { private get; init; }

    /// <summary>Whether the next command of the save must carry the messages.</summary>
    public bool AwaitsCommand { get; private set; }

    public bool IsExecuted { get; set; }

    /// <summary>Whether the message has started, so that its receiver needs no notification.</summary>
    public bool HasStarted => IsExecuted && _marked is not null;

    public void OnLastBatch() => AwaitsCommand = true;

    /// <summary>Called when the connection is open, so that no reserved slot waits for the application's pool.</summary>
    public void AppendTo(DbCommand command, OutboxAddress address)
    {
        (AwaitsCommand, _command) = (false, command);
        _hasNoTransaction = !IsInKey(context)
            && ContextServices.FindTransaction(context) is null && ContextServices.FindAmbientTransaction(context) is null;
        _offer = _hasNoTransaction && IsPlain && !IsRepetition && messages is [var only] ? store.TryOfferRun(only) : null;
        PostgresOutbox.Append(command, address, messages, _offer);
    }

    /// <summary>Reads the number of the marked row.</summary>
    /// <remarks>Reads to the end, because the commit can fail after the last row, and closing the reader would hide a cancellation.</remarks>
    public async Task ReadAsync(DbCommand command, DbDataReader reader, bool isAsync)
    {
        if (command != _command || reader.IsClosed)
        {
            return;
        }

        do
        {
            if (reader.FieldCount == 1 && reader.GetName(0) == PostgresOutbox.MarkedColumn
                && (isAsync ? await reader.ReadAsync().ConfigureAwait(false) : reader.Read()))
            {
                (_hasAnswer, _marked) = (true, reader.GetValue(0) as long?);
            }
        }
        while (isAsync ? await reader.NextResultAsync().ConfigureAwait(false) : reader.NextResult());
    }

    /// <summary>Called when the last batch has succeeded.</summary>
    /// <exception cref="InvalidOperationException">The command has run without the insert of the messages.</exception>
    public void OnExecuted()
    {
        IsExecuted = _hasAnswer;
        EndOffer(_hasAnswer, _marked);
        if (!_hasAnswer)
        {
            throw new InvalidOperationException(
                $"Cannot store the message '{messages[0].Method}' to '{messages[0].To.Service}', because an interceptor has removed its insert "
                + "from the command of the save. Let the interceptor keep all statements of that command.");
        }
    }

    /// <summary>Called when the last batch has failed. Only an error from the server proves that its command was rolled back.</summary>
    /// <returns>Whether the messages may have been committed.</returns>
    public bool OnFailed(Exception exception)
    {
        var isRolledBack = exception.InnerException is PostgresException { InvariantSeverity: "ERROR" };
        EndOffer(isRolledBack, marked: null);
        if (!_hasNoTransaction || isRolledBack)
        {
            return false;
        }

        store.Notify(messages);
        return true;
    }

    /// <summary>The transaction of a key's method can begin with the command itself, after the messages have been appended.</summary>
    private static bool IsInKey(DbContext context) => MeshExecutionStrategy.Find(context)?.Session is not null;

    private void EndOffer(bool isKnown, long? marked)
    {
        (var offer, _offer, AwaitsCommand) = (_offer, null, false);
        if (isKnown)
        {
            offer?.OnCommitted(marked is { } number ? messages[0].ToQueuedRow(number) : null);
        }
        else
        {
            offer?.OnUnknown();
        }
    }
}
