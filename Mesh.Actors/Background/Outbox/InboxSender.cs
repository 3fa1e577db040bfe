using System.Transactions;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Implements <c>IMesh.SendAsync</c>: stores messages through the inbox, which drops duplicates. Thread-safe.</summary>
/// <param name="external">Records the messages.</param>
/// <param name="scopes">Stores the messages of a send in a <see cref="TransactionScope"/>.</param>
/// <param name="retention">How long the inbox keeps a message ID.</param>
/// <param name="counts">Counts the outcomes.</param>
/// <param name="clock">The clock of deadlines.</param>
internal sealed class InboxSender(
    ExternalMessages external, ScopeSender scopes, TimeSpan retention, SendCounts counts, TimeProvider clock)
{
    private const int MaxIdLength = 1_024;

    private static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MaxDeadline = TimeSpan.FromMinutes(10);

    /// <summary>How long a stored send waits for its turn at a workflow with a backlog, which slows the producers of that backlog.</summary>
    private static readonly TimeSpan MaxBackPressure = TimeSpan.FromSeconds(1);

    public async ValueTask SendAsync(
        Action<IOutgoingMessages> write, SendOptions options, RequestContext? context, CancellationToken cancellationToken)
    {
        Validate(options);
        ExternalMessages.ThrowIfInStatefulMethod("IMesh.SendAsync");
        ResetFunction.ThrowIfRunning();
        cancellationToken.ThrowIfCancellationRequested();
        _ = external.Store.Provider; // a missing store is the cause of other errors
        var transaction = Transaction.Current;
        if (transaction is not null)
        {
            scopes.ThrowIfCannotJoin(transaction);
        }

        var ids = new SendIds(options.MessageId, retention, RunningCall.Own?.Sends);
        var recorded = external.Record(write, context, sender: null, ids.CreateJobKeys());
        if (recorded.Count == 0)
        {
            return;
        }

        if (OpenTransactions.Exist)
        {
            throw new InvalidOperationException(
                $"Cannot send '{recorded[0].Call.Method}' to '{recorded[0].Message.To.Service}' through IMesh while a transaction of a "
                + "DbContext is open: the message would be delivered even after a rollback. Send with db.Messages() and call SaveChanges, "
                + "or send after the transaction has ended.");
        }

        var (items, result) = transaction is null
            ? await CommitAsync(recorded, options, ids, cancellationToken).ConfigureAwait(false)
            : scopes.IsStoreInMemory ? await HoldAsync(transaction, recorded, options, ids, cancellationToken).ConfigureAwait(false)
            : await JoinAsync(transaction, recorded, options, ids, cancellationToken).ConfigureAwait(false);

        // Without a message ID, an ID that the inbox already has belongs to a retry of this same send.
        if (options is { MessageId: not null, OnDuplicate: { } onDuplicate })
        {
            foreach (var duplicate in items.ExceptBy(result.Stored.Select(stored => stored.Id), item => item.Id))
            {
                onDuplicate(duplicate.Receiver.Service, duplicate.Receiver.Key);
            }
        }
    }

    /// <summary>Stores the messages in a transaction of the store.</summary>
    private async ValueTask<(InboxItem[] Items, SendResult Result)> CommitAsync(
        List<PendingMessage> recorded, SendOptions options, SendIds ids, CancellationToken cancellationToken)
    {
        OutgoingMessage[] messages = [.. recorded.Select(pending => pending.Message)];
        var items = ids.CreateItems(recorded);
        var open = await external.Store.GetAsync(cancellationToken).ConfigureAwait(false);
        var deadlineAt = clock.Monotonic() + (options.Deadline ?? DefaultDeadline);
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
        if (external.Store.QueueNotifications(messages) is { } firstTurn)
        {
            var maxWait = TimeSpan.FromTicks(Math.Clamp((deadlineAt - clock.Monotonic()).Ticks, 0, MaxBackPressure.Ticks));
            await firstTurn.WaitAsync(maxWait, clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return (items, result);
    }

    /// <summary>Stores the messages in the application's transaction. They are counted and announced after its commit.</summary>
    private async ValueTask<(InboxItem[] Items, SendResult Result)> JoinAsync(
        Transaction transaction, List<PendingMessage> recorded, SendOptions options, SendIds ids, CancellationToken cancellationToken)
    {
        using var deadline = new StoreDeadline(clock, options.Deadline ?? DefaultDeadline, cancellationToken);
        try
        {
            var (items, result) = await scopes.SendAsync(transaction, recorded, ids.CreateItems, deadline.OrStopped).ConfigureAwait(false);
            transaction.TransactionCompleted += (_, completed) =>
            {
                if (completed.Transaction?.TransactionInformation.Status == TransactionStatus.Committed)
                {
                    Count(items, result);
                    external.Store.Notify(recorded.ConvertAll(pending => pending.Message));
                }
            };
            return (items, result);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw SenderStore.Rejected(Reason.StoreUnavailable, "the deadline has passed. Repeat the whole TransactionScope.");
        }
    }

    /// <summary>Stores the messages when the transaction has committed, because the store of a test cannot join a transaction.</summary>
    private async ValueTask<(InboxItem[] Items, SendResult Result)> HoldAsync(
        Transaction transaction, List<PendingMessage> recorded, SendOptions options, SendIds ids, CancellationToken cancellationToken)
    {
        var open = await external.Store.GetAsync(cancellationToken).ConfigureAwait(false);
        await external.AdmitAsync(open, recorded, mayHoldConnection: false).ConfigureAwait(false);
        var items = ids.CreateItems(recorded);
        transaction.TransactionCompleted += (_, completed) =>
        {
            if (completed.Transaction?.TransactionInformation.Status != TransactionStatus.Committed)
            {
                return;
            }

            // The wait lets a test see the messages as soon as it has disposed of the scope.
            using var deadline = new StoreDeadline(clock, options.Deadline ?? DefaultDeadline, CancellationToken.None);
            var result = open.SendAsync(items, deadline.OrStopped).GetAwaiter().GetResult();
            Count(items, result);
            if (result.Outcome != CommitOutcome.Committed)
            {
                throw ToException(result);
            }

            external.Store.Notify(recorded.ConvertAll(pending => pending.Message));
        };
        return (items, new(CommitOutcome.Committed) { Stored = items });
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

    private static MeshException ToException(SendResult result) => result switch
    {
        { IsIdReused: true } => SenderStore.CreateIdReused(),
        { Outcome: CommitOutcome.InDoubt } => new(
            EnumNames.Of(Reason.StoreUnavailable),
            $"Failed to confirm that messages were stored: {result.Detail}. Send them again with the same MessageId.",
            Outcome.Unknown,
            Reason.StoreUnavailable),
        _ => SenderStore.Rejected(Reason.StoreUnavailable, $"{result.Detail}."),
    };

    private void Count(InboxItem[] items, SendResult? result)
    {
        var stored = result?.Stored.SelectMany(item => item.Messages, (_, message) => message.To).ToHashSet();
        foreach (var receiver in items.SelectMany(item => item.Messages, (_, message) => message.To).Distinct())
        {
            var outcome = result?.Outcome != CommitOutcome.Committed ? SendOutcome.Failed
                : stored!.Contains(receiver) ? SendOutcome.Stored
                : SendOutcome.Duplicate;
            counts.Add(receiver.Service, outcome);
        }
    }
}
