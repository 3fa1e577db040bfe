using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Uses the node's store for operators, and reports its failures as <see cref="MeshException"/>. Thread-safe.</summary>
internal sealed class WorkStore(StoreConnection connection, NodeContext node)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    public bool IsOpen => connection is { IsOpen: true, Store.Work: not null };

    public DateTimeOffset Now => node.RequestClock.GetUtcNow();

    /// <summary>The pauses that this node has read last.</summary>
    public PauseTable Pauses => connection.Pauses.Table;

    public Task<T> RunAsync<T>(Func<IWorkTables, Task<T>> operation) => UseAsync(store => operation(store.Work!));

    /// <summary>Reads the rows that still exist, ordered by number. Large rows need several pages.</summary>
    public async IAsyncEnumerable<IReadOnlyList<WorkRow>> ReadRowsAsync(long[] numbers)
    {
        while (numbers.Length > 0 && await RunAsync(tables => tables.ReadAsync(numbers)).ConfigureAwait(false) is [.., var last] page)
        {
            yield return WorkRow.From(page);
            numbers = [.. numbers.Where(number => number > last.Message.Seq)];
        }
    }

    public async Task<StoredState> ReadAsync(DurableKey key, CancellationToken cancellationToken)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
        return await UseAsync(store => store.ReadAsync(key, deadline.OrStopped)).ConfigureAwait(false);
    }

    /// <summary>Returns the number of a message that would block a mailbox under strict order; null if there is none.</summary>
    public async Task<long?> FindBlockerAsync(DurableKey key, CancellationToken cancellationToken)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
        return await UseAsync(store => store.FindPostponedAsync(key, Now, deadline.OrStopped)).ConfigureAwait(false);
    }

    public async Task<T> UseAsync<T>(Func<StateStore, Task<T>> operation)
    {
        if (!IsOpen)
        {
            throw WorkErrors.CreateUnavailable(connection.WaitReason is { } reason
                ? $"{node.Name} is waiting for its store: {reason}."
                : $"{node.Name} has no store. Use a node that stores state.");
        }

        try
        {
            return await operation(connection.Store).ConfigureAwait(false);
        }
        catch (DatabaseException exception) when (exception.Fault == DatabaseFault.InDoubt)
        {
            throw WorkErrors.CreateUnavailable(
                $"the store did not confirm the operation, which may have taken effect: {exception.Message}");
        }
        catch (Exception exception) when (exception is DatabaseException or StoreUnavailableException or StoreRefusedException)
        {
            throw WorkErrors.CreateUnavailable(exception.Message);
        }
    }
}
