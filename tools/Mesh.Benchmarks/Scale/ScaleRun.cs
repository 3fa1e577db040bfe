using System.Diagnostics;

namespace Mesh.Benchmarks.Scale;

/// <summary>How clusters of each size are measured.</summary>
/// <param name="PerProcess">The maximum number of nodes in a process.</param>
/// <param name="AtOnce">How many nodes start at the same time.</param>
/// <param name="Settings">The settings that the nodes share.</param>
/// <param name="Settle">How long the cluster is left alone before it is measured: longer than the slow start of new nodes
/// lasts.</param>
/// <param name="Idle">How long the idle cluster is measured.</param>
/// <param name="Requests">How many requests must be answered.</param>
internal sealed record ScaleRun(int PerProcess, int AtOnce, ClusterSettings Settings, TimeSpan Settle, TimeSpan Idle, int Requests)
{
    /// <summary>Forms a cluster, measures it while idle, and lets another node join and leave.</summary>
    internal async Task<ScaleFigures> MeasureAsync(int nodes)
    {
        using var cluster = new ScaledCluster(nodes, PerProcess, Settings);
        var start = Stopwatch.GetTimestamp();
        await cluster.StartAsync(AtOnce);
        var figures = new ScaleFigures(nodes, cluster.Processes)
        {
            Started = Stopwatch.GetElapsedTime(start),
            Formed = await cluster.AgreedAsync(nodes, Stopwatch.GetTimestamp()),
        };
        if (figures.Formed is null)
        {
            return figures;
        }

        figures = await WatchAsync(cluster, figures);
        figures = figures with { Requests = await cluster.SendAsync(Requests) }; // only now, because requests open links
        return await ChangeAsync(cluster, figures);
    }

    private async Task<ScaleFigures> WatchAsync(ScaledCluster cluster, ScaleFigures figures)
    {
        await Task.Delay(Settle);
        var (used, connections) = (await cluster.UsageAsync(collects: false), await Connections.ReadAsync(Settings.Port));
        var since = Stopwatch.GetTimestamp();
        await Task.Delay(Idle);
        var connectionsNow = await Connections.ReadAsync(Settings.Port);
        var idle = Stopwatch.GetElapsedTime(since);
        var usedNow = await cluster.UsageAsync(collects: true);
        return figures with
        {
            Idle = idle,
            Control = connectionsNow?.Since(connections!, Settings.Port),
            Data = connectionsNow?.Since(connections!, Settings.Port + 1),
            Used = usedNow with { ProcessorSeconds = usedNow.ProcessorSeconds - used.ProcessorSeconds },
        };
    }

    private static async Task<ScaleFigures> ChangeAsync(ScaledCluster cluster, ScaleFigures figures)
    {
        var joins = Stopwatch.GetTimestamp();
        await cluster.AddAsync();
        figures = figures with { Joined = await cluster.AgreedAsync(figures.Nodes + 1, joins) };
        var leaves = Stopwatch.GetTimestamp();
        await cluster.RemoveAsync();
        return figures with { Left = await cluster.AgreedAsync(figures.Nodes, leaves) };
    }
}
