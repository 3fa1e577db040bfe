using System.Runtime.CompilerServices;
using Mesh.Administration;

namespace Mesh.Tests.Support;

/// <summary>A source of snapshots that a test publishes. Thread-safe.</summary>
internal sealed class SampleSnapshotSource(ClusterSnapshot? first) : IClusterSnapshotSource
{
    private readonly Lock _gate = new();
    private ClusterSnapshot? _latest = first;
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ClusterSnapshot? Latest
    {
        get
        {
            lock (_gate)
            {
                return _latest;
            }
        }
    }

    /// <summary>How many callers watch it.</summary>
    public int Watchers => Volatile.Read(ref _watchers);

    private int _watchers;

    public void Publish(ClusterSnapshot snapshot)
    {
        lock (_gate)
        {
            _latest = snapshot;
            var next = _next;
            _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
            next.SetResult();
        }
    }

    public async IAsyncEnumerable<ClusterSnapshot> WatchAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        Interlocked.Increment(ref _watchers);
        try
        {
            for (ClusterSnapshot? sent = null; ;)
            {
                ClusterSnapshot? latest;
                Task next;
                lock (_gate)
                {
                    (latest, next) = (_latest, _next.Task);
                }

                if (latest is not null && latest != sent)
                {
                    sent = latest;
                    yield return latest;
                    continue;
                }

                await next.WaitAsync(cancellation);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _watchers);
        }
    }
}
