using Mesh.Primitives;
using Microsoft.Extensions.Logging;

namespace Mesh.FailureDetection;

/// <summary>Carries out a node's <see cref="ThreadDemand"/>, until it is disposed. Not thread-safe.</summary>
/// <param name="minimum">The minimum of the pool.</param>
/// <param name="measure">Counts the pool's threads.</param>
/// <param name="log">The node's log.</param>
internal sealed class ThreadSupply(PoolMinimum minimum, Func<PoolUse> measure, ILogger log) : IDisposable
{
    private ThreadDemand _demand;
    private bool _hasAdded;

    /// <summary>Runs one check. Call it every <see cref="PoolHealth.CheckInterval"/>.</summary>
    public void Check(PoolHealth pool)
    {
        var before = _demand.Minimum;
        _demand = _demand.Check(pool.LateFor, measure);
        if (_demand.Minimum == 0 && before == 0)
        {
            return;
        }

        // The request is repeated at each check, because the application may have set another minimum.
        var hadAdded = _hasAdded;
        _hasAdded = minimum.Request(this, _demand.Minimum) > 0 && _demand.Minimum > 0;
        if (_hasAdded && !hadAdded)
        {
            log.ThreadsAdded(_demand.Minimum);
        }
        else if (hadAdded && !_hasAdded)
        {
            log.ThreadsRestored();
        }
    }

    public void Dispose() => minimum.Request(this, threads: 0);
}
