using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Reports state that approaches the size limit, or that the store has refused. Thread-safe.</summary>
/// <param name="node">The node's log and clock.</param>
internal sealed class StateWarnings(NodeContext node)
{
    private static readonly int MaxBytes = new StoreOptions().MaxStateBytes;
    private static readonly TimeSpan SizeWarningInterval = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new(); // guards the dictionary, which has one entry for each service
    private readonly Dictionary<string, (TimeSpan At, int Bytes)> _sizeWarnings = [];

    private TimeSpan Now => node.RequestClock.Monotonic();

    /// <summary>Logs a commit that was refused, or that uses more than half of the size limit.</summary>
    public void OnCommitted(KeyCommit commit, in CommitResult result)
    {
        var key = commit.Before.Key;
        if (result is { Outcome: CommitOutcome.Refused, MethodFailure: null })
        {
            node.ThrottledLog.Of(key.Service).StateRefused(key.Key, key.Service, result.Detail ?? "the store gave no reason.");
            return;
        }

        var bytes = commit.CountedBytes;
        if (bytes <= MaxBytes / 2 || result.Outcome != CommitOutcome.Committed)
        {
            return;
        }

        lock (_lock)
        {
            // State that grows quickly is reported again before the interval has passed.
            if (_sizeWarnings.TryGetValue(key.Service, out var last)
                && Now - last.At < SizeWarningInterval
                && bytes < last.Bytes + (MaxBytes / 8))
            {
                return;
            }

            _sizeWarnings[key.Service] = (Now, bytes);
        }

        node.Log.StateLarge(key.Key, key.Service, bytes, MaxBytes);
    }
}
