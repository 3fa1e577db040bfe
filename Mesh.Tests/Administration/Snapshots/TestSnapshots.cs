using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Mesh.Administration;

namespace Mesh.Tests.Administration;

/// <summary>Builds snapshots by hand.</summary>
internal static class TestSnapshots
{
    public static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    /// <param name="number">The snapshot's number.</param>
    /// <param name="traffic">How many seconds of traffic it has.</param>
    /// <param name="happenings">The events that it shows.</param>
    public static ClusterSnapshot Of(long number, int traffic, params ImmutableArray<NodeEvent> happenings) => new(
        number,
        Noon,
        "node1",
        "00000000000000ff",
        true,
        [],
        [
            new(
                "node1", "akka.tcp://mesh@node1:4053", "up", NodeCondition.Suspect, "node2 lost its connection to it just now.", true, 1, "1.0.0", 1,
                [new("node2", double.PositiveInfinity, "connection-lost")], double.PositiveInfinity, [0.25, double.PositiveInfinity], null, TimeSpan.Zero),
        ],
        [],
        [],
        [.. Enumerable.Range(0, traffic).Select(i => new TrafficPoint(Noon.AddSeconds(i), [1, 0, 0, 0, 0, 0], 0, null, null, 1))],
        happenings)
    {
        Start = "cafe",
    };

    public static NodeEvent EventOf(long id, params ImmutableArray<string> by) => new(
        id, Noon.AddSeconds(id), NodeEventKind.Suspect, "node3", by.IsEmpty ? ["node1"] : by, "node3 is suspect.");
}

/// <summary>A source of snapshots that a test publishes, for any number of watchers.</summary>
internal sealed class FakeSnapshotSource : IClusterSnapshotSource
{
    private ImmutableList<Channel<ClusterSnapshot>> _watchers = [];

    public ClusterSnapshot? Latest { get; private set; }

    public int Watchers => Volatile.Read(ref _watchers).Count;

    public void Publish(ClusterSnapshot snapshot)
    {
        Latest = snapshot with { At = TimeProvider.System.GetUtcNow().AddMinutes(1) }; // a stream skips old ones, and this machine may be slow
        _watchers.ForEach(watcher => watcher.Writer.TryWrite(Latest));
    }

    public async IAsyncEnumerable<ClusterSnapshot> WatchAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var own = Channel.CreateUnbounded<ClusterSnapshot>();
        ImmutableInterlocked.Update(ref _watchers, watchers => watchers.Add(own));
        try
        {
            await foreach (var snapshot in own.Reader.ReadAllAsync(cancellation))
            {
                yield return snapshot;
            }
        }
        finally
        {
            ImmutableInterlocked.Update(ref _watchers, watchers => watchers.Remove(own));
        }
    }
}
