using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Scenarios that last as long as asked for: <c>--for SECONDS</c>, and <c>--seed N</c>.</summary>
internal static class LongScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("39", "random faults, one voter and one worker at a time", Tier.Night, Needs.Processes, RandomAsync),
        new("40", "prolonged steady load with occasional restarts", Tier.Night, Needs.Processes, SoakAsync),
    ];

    private static TimeSpan Default => TimeSpan.FromMinutes(5);

    /// <summary>
    /// Faults hit three voters and two workers, but at most one of each kind at a time, so that a majority of voters is always
    /// there.
    /// </summary>
    private static async Task RandomAsync(ScenarioContext context)
    {
        var lasts = context.For ?? Default;
        var cluster = await context.StartAsync(5);
        var load = context.Load(cluster.Nodes, 200, "echo,effect,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        var until = Monotonic.Now + lasts.Nanoseconds();
        var held = new ConcurrentDictionary<FaultyNode, bool>(); // nodes that must stay down for a while
        context.Supervise(cluster, held.ContainsKey);
        var hits = await Task.WhenAll(
            HitAsync(context, cluster, held, new Random(context.Seed), (1, 3), until, context.HasNetwork),
            HitAsync(context, cluster, held, new Random(context.Seed + 1), (4, 5), until, hasNetwork: false));
        context.Promise("all nodes agree on the ring after the last fault", 30, await cluster.AgreeWithinAsync(90, cluster.Nodes));
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        await File.WriteAllLinesAsync(Path.Combine(context.Folder, "ordeals.txt"), hits.SelectMany(faults => faults.Select(one => $"{one}")));
        context.Promise($"seed {context.Seed}, {lasts.TotalSeconds:0} s of faults", hits.All(faults => !faults.IsEmpty),
            string.Join(", ", hits.SelectMany(faults => faults).CountBy(one => one.Kind).Select(kind => $"{kind.Value} {kind.Key}")));
        context.ReportFigure("requests without a reply", history.Failures());
        await context.CheckAsync(cluster, history);
    }

    private static async Task<ImmutableArray<RandomFault>> HitAsync(
        ScenarioContext context,
        Cluster cluster,
        ConcurrentDictionary<FaultyNode, bool> held,
        Random random,
        (int First, int Last) which,
        long until,
        bool hasNetwork)
    {
        var done = ImmutableArray.CreateBuilder<RandomFault>();
        while (Monotonic.Now < until)
        {
            var fault = RandomFault.Draw(random, which.First, which.Last, hasNetwork);
            var node = cluster[fault.Node];
            done.Add(fault);
            held[node] = true;
            await DoAsync(context, cluster, fault);
            held.TryRemove(node, out _);
            await BecomeReadyAsync(context, node);
            await context.DelayAsync(fault.Rest);
        }

        return done.ToImmutable();
    }

    private static async Task DoAsync(ScenarioContext context, Cluster cluster, RandomFault fault)
    {
        var node = cluster[fault.Node];
        switch (fault.Kind)
        {
            case RandomFaultKind.Kill:
                await context.KillAsync(node);
                await context.DelayAsync(fault.Seconds);
                break;
            case RandomFaultKind.Restart:
                node.Terminate();
                await node.EndsWithinAsync(TimeSpan.FromSeconds(30));
                await context.DelayAsync(fault.Seconds);
                break;
            case RandomFaultKind.Freeze or RandomFaultKind.LongFreeze:
                await context.FreezeAsync(node, fault.Seconds);
                break;
            default:
                await context.Network.CutAsync([fault.Node], [.. cluster.But(node).Select(other => other.Number)]);
                await context.DelayAsync(fault.Seconds);
                await context.Network.HealAsync();
                break;
        }
    }

    private static async Task BecomeReadyAsync(ScenarioContext context, FaultyNode node)
    {
        const double Patience = 90;
        var began = Monotonic.Now;
        var isSettled = 0; // a node that resumes may report ready for a moment, before it sees that it was removed
        while (isSettled < 3 && Monotonic.Duration(Monotonic.Now - began).TotalSeconds < Patience)
        {
            isSettled = await node.IsReadyAsync() ? isSettled + 1 : 0;
            await context.DelayAsync(1);
        }
    }

    private static async Task SoakAsync(ScenarioContext context)
    {
        const double Fifth = 0.2;
        var lasts = context.For ?? Default;
        var between = TimeSpan.FromSeconds(Math.Min(300, lasts.TotalSeconds * Fifth));
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 50, "echo,effect,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        var until = Monotonic.Now + lasts.Nanoseconds();
        var levels = new List<(double Hours, double MiB)>();
        var restarts = 0;
        for (var next = Monotonic.Now + between.Nanoseconds(); Monotonic.Now < until; await context.DelayAsync(1))
        {
            var grown = cluster[1].Footprint()!.Bytes + cluster[2].Footprint()!.Bytes;
            levels.Add((Monotonic.Duration(Monotonic.Now).TotalHours, grown / 2.0 / (1 << 20)));
            if (Monotonic.Now >= next)
            {
                next += between.Nanoseconds();
                restarts++;
                cluster[3].Terminate();
                await cluster[3].EndsWithinAsync(TimeSpan.FromSeconds(30));
                await cluster[3].StartAsync();
                await cluster.AgreeWithinAsync(30, cluster.Nodes);
            }
        }

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        PromiseSlope(context, lasts, restarts, Slope([.. levels.Skip(levels.Count / 2)]));
        await context.CheckAsync(cluster, history);
    }

    /// <summary>Memory that still approaches its level looks like a leak: it takes hours to tell one from the other.</summary>
    private static void PromiseSlope(ScenarioContext context, TimeSpan lasts, int restarts, double slope)
    {
        const double HoursToTell = 4;
        var measured = string.Create(
            CultureInfo.InvariantCulture, $"{slope:0.0} MiB an hour in the second half of {lasts.TotalMinutes:0} minutes, {restarts} restarts");
        if (lasts.TotalHours >= HoursToTell)
        {
            context.Promise("memory of the nodes that stay grows ≤ 1 MiB an hour", slope <= 1, measured);
        }
        else
        {
            context.ReportFigure("memory of the nodes that stay", measured);
        }
    }

    /// <summary>The slope of a line through the points, by least squares.</summary>
    private static double Slope(IReadOnlyList<(double X, double Y)> points)
    {
        var (x, y) = (points.Average(point => point.X), points.Average(point => point.Y));
        return points.Sum(point => (point.X - x) * (point.Y - y)) / points.Sum(point => (point.X - x) * (point.X - x));
    }

    private static LoadOptions Mixed(LoadOptions load) => load with { IdempotentPercent = 50, Deadline = TimeSpan.FromSeconds(5) };
}
