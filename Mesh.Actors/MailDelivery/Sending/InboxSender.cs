using System.Security.Cryptography;
using System.Text;
using System.Transactions;
using Mesh.Contracts;
using Mesh.Persistence;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.MailDelivery;

/// <summary>Implements <c>IMesh.SendAsync</c>: stores messages through the inbox, which drops duplicates. Thread-safe.</summary>
/// <param name="external">Records the messages.</param>
/// <param name="retention">How long the inbox keeps a message ID.</param>
/// <param name="counts">Counts the outcomes.</param>
/// <param name="clock">The clock of deadlines.</param>
internal sealed class InboxSender(ExternalMessages external, TimeSpan retention, SendCounts counts, TimeProvider clock)
{
    private const int MaxIdLength = 1_024;

    private static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MaxDeadline = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long the inbox keeps a random ID. A send without a message ID gets a random ID, which must outlast only the retries before its
    /// deadline.
    /// </summary>
    private static readonly TimeSpan RandomIdRetention = TimeSpan.FromHours(1);

    public async ValueTask SendAsync(
        Action<IOutgoingMessages> write, SendOptions options, RequestContext? context, CancellationToken cancellationToken)
    {
        Validate(options);
        ExternalMessages.ThrowIfInStatefulMethod("IMesh.SendAsync");
        ThrowIfInTransactionScope();
        ResetFunction.ThrowIfRunning();
        cancellationToken.ThrowIfCancellationRequested();
        _ = external.Store.Provider; // a missing store is the cause of other errors
        var recorded = external.Record(write, context);
        OutgoingMessage[] messages = [.. recorded.Select(pending => pending.Message)];
        if (messages.Length == 0)
        {
            return;
        }

        var items = CreateItems(recorded, options.MessageId);
        var open = await external.Store.GetAsync(cancellationToken).ConfigureAwait(false);
        SendResult? result = null;
        try
        {
            using var deadline = new StoreDeadline(clock, options.Deadline ?? DefaultDeadline, cancellationToken);
            await external.AdmitAsync(open, recorded, mayHoldConnection: false).ConfigureAwait(false);
            result = await open.SendAsync(items, deadline.OrStopped).ConfigureAwait(false);
        }
        finally
        {
            Count(items, result);
        }

        if (result.Outcome != CommitOutcome.Committed)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw ToException(result);
        }

        // Also for duplicates: the attempt that has stored the messages may have lost its connection, or its process.
        external.Store.Notify(messages);
        if (options is { OnDuplicate: { } onDuplicate, MessageId: not null })
        {
            foreach (var item in items.ExceptBy(result.Stored.Select(stored => stored.Id), item => item.Id))
            {
                onDuplicate(item.Receiver.Service, item.Receiver.Key);
            }
        }
    }

    private static void Validate(SendOptions options)
    {
        if (options.MessageId is { } id && (string.IsNullOrWhiteSpace(id) || id.Length > MaxIdLength))
        {
            throw new ArgumentException(
                $"Invalid MessageId: it is blank or too long ({id.Length} characters). It must have 1 to {MaxIdLength} characters. To send "
                + "without deduplication, set it to null.",
                nameof(options));
        }

        if (options.Deadline <= TimeSpan.Zero || options.Deadline > MaxDeadline)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options), options.Deadline, $"Invalid Deadline: it must be positive, and at most {MaxDeadline}.");
        }
    }

    private static void ThrowIfInTransactionScope()
    {
        if (Transaction.Current is not null)
        {
            throw new InvalidOperationException(
                "Cannot use IMesh.SendAsync in a TransactionScope: the messages would be sent even if the transaction rolls back. Send "
                + "them with db.Messages(). With Dapper, replace the scope with BeginTransaction, and pass that transaction to "
                + "IMeshOutbox. To send regardless of the transaction, use TransactionScopeOption.Suppress.");
        }
    }

    private static MeshException ToException(SendResult result) => result.Outcome == CommitOutcome.InDoubt
        ? new(
            EnumNames.Of(Reason.StoreUnavailable),
            $"Failed to confirm that messages were stored: {result.Detail}. Send them again with the same MessageId.",
            Outcome.Unknown,
            Reason.StoreUnavailable)
        : SenderStore.Rejected(Reason.StoreUnavailable, $"{result.Detail}.");

    /// <summary>
    /// Returns the ID of a send that a running message makes to one receiver. Like a nested call, the send has the same ID in each attempt
    /// if it has the same content. An ID without the content would drop a different message of a later attempt.
    /// </summary>
    private static string DeriveMessageId(CallingRequest running, IGrouping<DurableKey, PendingMessage> receiver)
    {
        using var content = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var call in receiver.Select(pending => pending.Call))
        {
            content.AppendData(Encoding.UTF8.GetBytes($"\0{call.Method}\0{call.Context?.Identity ?? Guid.Empty:N}"));
            content.AppendData(call.Arguments);
        }

        return ParsedRequestId.Parse(running.NextId(receiver.Key.Service, receiver.Key.Key, content.GetHashAndReset())).CallName;
    }

    private InboxItem[] CreateItems(List<PendingMessage> recorded, string? messageId) =>
    [
        .. recorded.GroupBy(pending => pending.Message.To).Select(receiver => CreateItem(receiver, messageId)),
    ];

    private InboxItem CreateItem(IGrouping<DurableKey, PendingMessage> receiver, string? messageId)
    {
        OutgoingMessage[] messages = [.. receiver.Select(pending => pending.Message)];
        if (messageId is not null)
        {
            return new(InboxItem.CreateId(receiver.Key, messageId), retention, messages);
        }

        // A derived ID must outlast only the automatic retries, and each duplicate renews it. A busy relay would otherwise fill the inbox.
        return RunningCall.Own is { Message: { } running } call
            ? new(InboxItem.CreateId(receiver.Key, DeriveMessageId(running, receiver)), RandomIdRetention + call.RetryWindow, messages)
            : new(Guid.NewGuid(), RandomIdRetention, messages);
    }

    private void Count(InboxItem[] items, SendResult? result)
    {
        var stored = result?.Stored.Select(item => item.Id).ToHashSet();
        foreach (var item in items)
        {
            var outcome = result?.Outcome != CommitOutcome.Committed ? SendOutcome.Failed
                : stored!.Contains(item.Id) ? SendOutcome.Stored
                : SendOutcome.Duplicate;
            counts.Add(item.Receiver.Service, outcome);
        }
    }
}
