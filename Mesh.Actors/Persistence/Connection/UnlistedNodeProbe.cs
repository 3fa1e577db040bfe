using Mesh.Storage;

namespace Mesh.Persistence;

/// <summary>
/// Detects another cluster of Mesh 1.2.2 or earlier, which writes no rows in the node table, by the growing number of its health checks.
/// </summary>
/// <remarks>Counting is expensive, so the probe runs only from the start of a node until the number has stopped growing.</remarks>
internal sealed class UnlistedNodeProbe(INodeTable table)
{
    /// <summary>The time between two counts. A running node checks its store every second.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private (long Checks, TimeSpan At)? _last;

    /// <summary>Whether such a cluster has not been ruled out yet.</summary>
    public bool MayExist { get; private set; } = true;

    /// <summary>Whether such a cluster was seen running.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>Counts the checks if the last count is old enough.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="isRuledOut">
    /// Whether to stop counting, for example because other members of this cluster use the store, whose checks cannot be told apart.
    /// </param>
    public async Task UpdateAsync(TimeSpan now, bool isRuledOut)
    {
        if (isRuledOut)
        {
            (MayExist, IsRunning) = (false, false);
        }

        if (!MayExist || now - _last?.At < Interval)
        {
            return;
        }

        try
        {
            var checks = await table.CountChecksOfUnlistedNodesAsync().ConfigureAwait(false);

            // The number also shrinks, when old replies are deleted.
            MayExist = checks > 0 && checks != _last?.Checks;
            IsRunning = MayExist && (IsRunning || checks > _last?.Checks);
            _last = (checks, now);
        }
        catch (DatabaseException exception) when (exception.Fault == DatabaseFault.Delayed)
        {
            (MayExist, IsRunning) = (false, false); // the table is too large to count
        }
    }
}
