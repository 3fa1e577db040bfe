using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>Reads which messages wait for the instances of one workflow, and for their limits, and reads their parents. Thread-safe.</summary>
internal sealed class MailboxReader(WorkflowDefinition definition, StoreConnection connection, TimeProvider clock)
{
    /// <summary>A limit reads this many messages in a few commits, so a release or a quiet partition's ask hardly waits behind them.</summary>
    private const int LongLimitMailbox = 64;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns whether a limit has many unread messages; false if that is unknown. Never throws.</summary>
    public async Task<bool> IsLimitBehindAsync(string limit)
    {
        try
        {
            using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
            var count = await connection.Store.CountMailAsync(new(LimitCalls.Service, limit), LongLimitMailbox, deadline.OrStopped)
                .ConfigureAwait(false);
            return count >= LongLimitMailbox;
        }
        catch (Exception) // the node may have stopped, and the commits report a failure of the store
        {
            return false;
        }
    }

    /// <summary>Returns the stored instance of any workflow; null if there is none.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<Instance?> ReadInstanceAsync(DurableKey key)
    {
        using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
        try
        {
            var stored = await connection.Store.ReadAsync(key, deadline.OrStopped).ConfigureAwait(false);
            return stored.State is { } state ? WaitIndex.ParseState(state) : null;
        }
        catch (Exception exception) when (exception is StoreUnavailableException or StoreRefusedException)
        {
            throw new PostponedException($"cannot read the parent {key.Service}/{key.Key}: {exception.Message}");
        }
    }

    /// <summary>Returns whether the mailbox of a key has the withdrawal of a start.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<bool> IsWithdrawnAsync(string key, string id)
    {
        using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
        try
        {
            var (store, methods) = (connection.Store, MessageCodec.GetStoredNames(SystemCalls.WithdrawMethod));
            var found = await store.ListMailAsync(new(definition.Service, key), methods, WorkflowLimits.MaxParents, deadline.OrStopped)
                .ConfigureAwait(false);
            if (found.Count == 0)
            {
                return false;
            }

            long[] numbers = [.. found.Select(name => name.Seq)];
            var rows = await store.Work!.ReadAsync(numbers).WaitAsync(deadline.OrStopped).ConfigureAwait(false);
            return RowCodec.Decode(rows).Any(row => SystemCalls.ReadWithdrawnId(row) == id);
        }
        catch (Exception exception)
            when (exception is StoreUnavailableException or StoreRefusedException or DatabaseException or OperationCanceledException)
        {
            throw new PostponedException($"cannot read the waiting messages of {definition.Service}/{key}: {exception.Message}");
        }
    }

    /// <summary>Returns the delayed messages in a mailbox that are not reminders yet. They have no common stored method.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<IReadOnlyList<DelayedCall>> ListDelayedAsync(string key)
    {
        using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
        try
        {
            // A message can move from the first list to the second, but only an operator moves it back.
            var (tables, service, token) = (connection.Store.Work!, definition.Service, deadline.OrStopped);
            var ready = await tables.FindReadyAsync(service, key, number: 0, StoppedStarts.MaxMessages).WaitAsync(token).ConfigureAwait(false);
            var postponed = await tables.FindSetAsideAsync(new(service, key)).WaitAsync(token).ConfigureAwait(false);
            long[] unread = [.. ready.Concat(postponed).Where(place => place.Key == key).Select(place => place.Number)];
            var found = new List<DelayedCall>();
            while (unread.Length > 0 && await tables.ReadAsync(unread).WaitAsync(token).ConfigureAwait(false) is [.., var last] page)
            {
                found.AddRange(
                    from row in RowCodec.Decode(page)
                    let deferral = row.Call?.Deferral
                    where deferral is { IsCancellation: false }
                    select new DelayedCall(DelayRules.GetReminderName(deferral, row), deferral.Method, row.Seq));
                unread = [.. unread.Where(number => number > last.Message.Seq)];
            }

            return found;
        }
        catch (Exception exception) when (exception is StoreUnavailableException or DatabaseException or OperationCanceledException)
        {
            throw new PostponedException($"cannot read the waiting messages of {definition.Service}/{key}: {exception.Message}");
        }
    }

    /// <summary>Returns the oldest sent starts of a key: at most one more than a cancellation can stop.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<IReadOnlyList<MessageName>> ListStartsAsync(string key)
    {
        using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
        try
        {
            return await connection.Store
                .ListMailAsync(new(definition.Service, key), definition.StartNames, StoppedStarts.MaxMessages + 1, deadline.OrStopped)
                .ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or StoreRefusedException)
        {
            throw new PostponedException($"cannot read the waiting messages of {definition.Service}/{key}: {exception.Message}");
        }
    }
}

/// <summary>A delayed message to an instance, with the name of the reminder that holds it or will hold it.</summary>
internal sealed record DelayedCall(string Reminder, string Method, long Number);
