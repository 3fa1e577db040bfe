using Mesh.FailureDetection;
using Mesh.Telemetry;

namespace Mesh.Hosting;

/// <summary>Reports starved thread pools. Not thread-safe.</summary>
/// <remarks>The peers of a replica that stands aside raise the alarm too, because that replica may not answer an operator.</remarks>
internal sealed class StarvationAlarms(NodeContext node)
{
    public const string AlarmKind = "thread-pool-starved";

    /// <summary>Shorter starvation is common while a process starts, and needs no operator unless keys move.</summary>
    private static readonly TimeSpan AlarmAfter = TimeSpan.FromSeconds(3);

    private string[] _peers = [];
    private bool _stoodAside;

    public void Update(PoolHealth pool, bool standsAside, IEnumerable<string> peersAside)
    {
        UpdateOwn(pool, standsAside);
        string[] peers = [.. peersAside];
        foreach (var recovered in _peers.Except(peers))
        {
            node.Alarms.Clear(AlarmKind, recovered);
        }

        foreach (var peer in peers.Except(_peers))
        {
            Raise(peer);
        }

        _peers = peers;
    }

    private void UpdateOwn(PoolHealth pool, bool standsAside)
    {
        if ((standsAside || pool.StarvedFor >= AlarmAfter) && Raise(node.Name))
        {
            node.Log.ThreadPoolStarved(ThreadPool.ThreadCount, ThreadPool.PendingWorkItemCount);
        }
        else if (!pool.IsStarved && node.Alarms.Clear(AlarmKind, node.Name))
        {
            node.Log.ThreadPoolRecovered();
        }

        if (standsAside && !_stoodAside)
        {
            node.Log.StandsAside();
        }
        else if (!standsAside && _stoodAside)
        {
            node.Log.ServesAgain(pool.IsStarved ? "too few other replicas can take them" : "its thread pool has recovered");
        }

        _stoodAside = standsAside;
    }

    private bool Raise(string starved) =>
        node.Alarms.Raise(AlarmKind, starved, $"The thread pool of {starved} is starved. {StarvationLog.Remedy}", cause: starved);
}
