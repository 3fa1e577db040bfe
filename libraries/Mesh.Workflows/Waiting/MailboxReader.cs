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
            var store = connection.Store;
            var found = await store
                .ListMailAsync(new(definition.Service, key), [SystemCalls.WithdrawMethod], WorkflowLimits.MaxParents, areDelayed: false, deadline.OrStopped)
                .ConfigureAwait(false);
            if (found.Count == 0)
            {
                return false;
            }

            long[] numbers = [.. found.Select(name => name.Seq)];
            var rows = await store.Work!.ReadAsync(numbers).WaitAsync(deadline.OrStopped).ConfigureAwait(false);
            return WorkRow.From(rows).Any(row => SystemCalls.ReadWithdrawnId(row) == id);
        }
        catch (Exception exception)
            when (exception is StoreUnavailableException or StoreRefusedException or DatabaseException or OperationCanceledException)
        {
            throw new PostponedException($"cannot read the waiting messages of {definition.Service}/{key}: {exception.Message}");
        }
    }

    /// <summary>Returns the sent starts of a key that have a delay, in any state.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public Task<IReadOnlyList<WorkRow>> ListDelayedStartsAsync(string key) => ReadStartsAsync(key, MailboxLimits.ForMail, areDelayed: true);

    /// <summary>Returns the oldest sent starts of a key that have no delay: at most one more than a cancellation can stop.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<IReadOnlyList<MessageName>> ListStartsAsync(string key) =>
        [.. (await ReadStartsAsync(key, StoppedStarts.MaxMessages + 1, areDelayed: false).ConfigureAwait(false)).Select(start => start.Name)];

    /// <summary>Returns the start of a key whose reply address has an ID; null if that start has been consumed.</summary>
    /// <exception cref="PostponedException">The store is unavailable.</exception>
    public async Task<MessageName?> FindChildStartAsync(string key, string id) =>
        (await ReadStartsAsync(key, StoppedStarts.MaxMessages, areDelayed: false).ConfigureAwait(false))
            .FirstOrDefault(start => start.Call?.ReplyTo?.Id == id)?.Name;

    private async Task<IReadOnlyList<WorkRow>> ReadStartsAsync(string key, int limit, bool areDelayed)
    {
        using var deadline = new StoreDeadline(clock, Timeout, CancellationToken.None);
        try
        {
            var own = new DurableKey(definition.Service, key);
            var rows = await connection.Store.ListMailAsync(own, [.. definition.StartMethods], limit, areDelayed, deadline.OrStopped).ConfigureAwait(false);
            return WorkRow.From(own, rows);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or StoreRefusedException)
        {
            throw new PostponedException($"cannot read the waiting messages of {definition.Service}/{key}: {exception.Message}");
        }
    }
}
