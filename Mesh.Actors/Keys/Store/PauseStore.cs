using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Reads and changes the stored <see cref="PauseTable"/>. Thread-safe.</summary>
/// <remarks>The row has no owner. Each writer claims the row, commits against its version, and repeats both after a conflict.</remarks>
internal sealed class PauseStore(StoreConnection connection, NodeContext node)
{
    private const int MaxConflictDelayMilliseconds = 50;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // The writers of one node take turns, so that they do not take the claim from each other.
    private readonly FifoSemaphore _writer = new(1, TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Random _random = new((int)node.Seed);

    /// <summary>Returns the pauses that are in force, and the changed limits.</summary>
    /// <exception cref="StoreUnavailableException">The store has not answered in time.</exception>
    public async Task<PauseTable> ReadAsync(CancellationToken cancellationToken)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
        return Parse(await connection.Store.PollAsync(PauseRow.Key, deadline.OrStopped).ConfigureAwait(false)).Table;
    }

    /// <summary>Changes the table.</summary>
    /// <param name="change">Returns the new table, or its argument if nothing needs to be stored. It may be called several times.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="StoreUnavailableException">The store has not confirmed the change in time.</exception>
    /// <exception cref="StoreRefusedException">The table would be too large.</exception>
    public async Task<PauseUpdate> UpdateAsync(Func<PauseTable, PauseTable> change, CancellationToken cancellationToken)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, cancellationToken);
        var token = deadline.OrStopped;
        if (!await _writer.TakeAsync(token).ConfigureAwait(false))
        {
            throw new StoreUnavailableException("an earlier change is still waiting for the store");
        }

        try
        {
            var stored = await connection.Store.ReadFromPrimaryAsync(PauseRow.Key, token).ConfigureAwait(false);
            var (table, isReadable) = Parse(stored);
            return isReadable && change(table) == table
                ? new(table, stored.Version, IsChanged: false)
                : await WriteAsync(change, token).ConfigureAwait(false);
        }
        finally
        {
            _writer.Release();
        }
    }

    private async Task<PauseUpdate> WriteAsync(Func<PauseTable, PauseTable> change, CancellationToken cancellationToken)
    {
        for (var mayBeStored = false; ;)
        {
            var (claim, stored) = await connection.Store.ClaimAsync(PauseRow.Key, cancellationToken).ConfigureAwait(false);
            var (before, isReadable) = Parse(stored);
            var after = change(before);
            if (isReadable && after == before)
            {
                return new(after, stored.Version, mayBeStored);
            }

            if (after.Count > PauseTable.MaxEntries && after.Count > before.Count)
            {
                throw new StoreRefusedException(
                    $"there are already {PauseTable.MaxEntries} pauses and changed limits, which is the maximum. Pause a whole limit "
                    + "instead of its partitions");
            }

            var commit = new KeyCommit
            {
                Before = new(PauseRow.Key, claim, stored.Version),
                State = PauseRow.Format(after, isReadable ? stored.State : null),
            };
            var result = await connection.Store.CommitAsync(commit, cancellationToken).ConfigureAwait(false);
            switch (result.Outcome)
            {
                case CommitOutcome.Committed:
                    return new(after, stored.Version + 1, IsChanged: true);
                case CommitOutcome.Refused:
                    throw new StoreRefusedException(result.Detail ?? "the store has refused the change");
            }

            mayBeStored |= result.Outcome == CommitOutcome.InDoubt;
            var delay = TimeSpan.FromMilliseconds(_random.Next(1, MaxConflictDelayMilliseconds));
            await Task.Delay(delay, node.RequestClock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
            {
                throw new StoreUnavailableException(result.Detail ?? "other nodes keep changing the pauses");
            }
        }
    }

    /// <summary>Replaces an invalid row with the table that this node knows.</summary>
    private (PauseTable Table, bool IsReadable) Parse(StoredState stored)
    {
        var table = PauseRow.Parse(stored.State);
        return ((table ?? connection.Pauses.Table).WithoutEnded(node.RequestClock.GetUtcNow()), table is not null);
    }
}

/// <summary>The result of a change of the <see cref="PauseTable"/>.</summary>
/// <param name="Table">The table afterward.</param>
/// <param name="Version">The version of the row afterward.</param>
/// <param name="IsChanged">False if the table already had the change.</param>
internal sealed record PauseUpdate(PauseTable Table, long Version, bool IsChanged);
