using Mesh.Faults.Processes;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Reads the counters of a <see cref="StoredCounterLoad"/> through one replica, one at a time. A failed read is not repeated.</summary>
internal sealed class CounterReadLoad(ScenarioContext context, StoredCounterLoad changes, FaultyNode through) : IDisposable
{
    private const double PauseSeconds = 0.1;

    private readonly RepeatingCaller _caller = new([through.Address.Gateway]) { IsBehindLoadBalancer = true };
    private int _reads;
    private int _failed;
    private int _stale;
    private string? _firstStale;
    private TimeSpan _slowest;

    /// <summary>Reads until a task has ended.</summary>
    internal async Task RunDuringAsync(Task period)
    {
        for (var key = 0; !period.IsCompleted; key = (key + 1) % StoredCounterLoad.Keys)
        {
            // The newest change reveals a short delay. The keys in turn include the keys whose owner is down.
            await ReadAsync(changes.LastConfirmedKey);
            await ReadAsync(key);
        }
    }

    internal void Check()
    {
        var reasons = _caller.Unwanted.Concat(_caller.Lost).Select(reason => $"; {reason.Value} {reason.Key}");
        context.Promise("no read fails", _reads > 0 && _failed == 0, $"{_failed} of {_reads}{string.Concat(reasons)}");
        context.Promise("no read misses a confirmed change", _stale == 0, $"{_stale} of {_reads}{_firstStale}");
        context.ReportFigure("slowest read", _slowest);
    }

    public void Dispose() => _caller.Dispose();

    private async Task ReadAsync(int key)
    {
        var confirmed = changes.GetConfirmedCount(key);
        var result = await _caller.CallAsync(StoredCounterLoad.CreateSingleRead(key));
        _reads++;
        _slowest = result.Took > _slowest ? result.Took : _slowest;
        if (!result.IsReplied)
        {
            _failed++;
        }
        else if (result.Read<int>() < confirmed)
        {
            _stale++;
            _firstStale ??= $"; first: {result.Node} returned {result.Json} for key-{key} after {confirmed} was confirmed";
        }

        await context.DelayAsync(PauseSeconds);
    }
}
