using System.Collections.Immutable;
using System.Globalization;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Nodes with long garbage collections, or with little memory.</summary>
internal static class MemoryScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("14", "the garbage collector stops one node for 2 s", Tier.Night, Needs.Processes, ChurnAsync),
        new("15", "256 MB for each node, and three times the load for 60 s", Tier.Night, Needs.Processes, LittleMemoryAsync),
    ];

    private static async Task ChurnAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        const string Key = "key-0";
        var owner = (await cluster[1].PreferenceListAsync(Key)).Split(',')[0];
        var others = cluster.Nodes.Where(node => node.Name != owner).ToArray();
        var load = context.Load(others, context.FullOrShort(500, 200), "echo,counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });
        await context.RecordBaselineAsync(cluster);
        var ring = await cluster[1].RingAsync();

        var began = Monotonic.Now;
        var said = await AskToChurnAsync(others[0], Key);
        var took = Monotonic.Duration(Monotonic.Now - began);
        await context.DelayAsync(context.FullOrShort(10, 5));

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(began, cluster.Nodes);
        var stood = int.TryParse(said.Reply, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds) ? milliseconds : 0;
        context.Promise(
            "the node is paused for 2 s", stood >= 2_000, $"{stood} ms of {took.TotalMilliseconds:0} ms, on {said.Node}: {said.Outcome}");
        context.PromiseNoneFailed(history);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.Promise("no ring changed", (await cluster[1].RingAsync())?.Digest == ring!.Digest, "compared by digest");
        context.ReportFigure("slowest request", history.Slowest(began));
        await context.CheckAsync(cluster, history);
    }

    /// <summary>Sends one request, because it is not idempotent, with the longest deadline.</summary>
    private static async Task<GatewayResponse> AskToChurnAsync(FaultyNode through, string key)
    {
        const string Patience = "30000"; // the longest deadline that a request may have
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(through.Address.Gateway, $"/v1/services/churn/{key}"))
        {
            Content = new StringContent("999999997"),
        };
        request.Headers.Add("Mesh-Deadline-Ms", Patience);
        using var response = await http.SendAsync(request);
        return await GatewayResponse.OfAsync(response, CancellationToken.None);
    }

    /// <summary>
    /// Limits memory as a container does: by the kernel where this is permitted, otherwise by the runtime's own limit.
    /// </summary>
    private static async Task LittleMemoryAsync(ScenarioContext context)
    {
        const long Limit = 256 << 20;
        const int Capacity = 120; // a second: three nodes, two requests at a time, 50 ms each
        var groups = new List<MemoryGroup>();
        for (var number = 1; number <= 3 && await MemoryGroup.TryMakeAsync(Limit) is { } group; number++)
        {
            groups.Add(context.DisposeAtEnd(group));
        }

        var isByKernel = groups.Count == 3;
        var cluster = await context.StartAsync(3, setUp: (setup, number) => isByKernel
            ? setup with { Memory = groups[number - 1] }
            : setup with
            {
                Variables = ImmutableDictionary<string, string>.Empty.Add(
                    "DOTNET_GCHeapHardLimit", (Limit * 3 / 4).ToString("x", CultureInfo.InvariantCulture)),
            });
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var load = context.Load(cluster.Nodes, 3 * Capacity, "slow", load => load with { PayloadBytes = 8 << 10 });
        await context.DelayAsync(context.FullOrShort(60, 15));
        var over = Monotonic.Now;
        var history = await load.EndAsync();
        var after = context.Load(cluster.Nodes, 60, "slow");
        await context.DelayAsync(10);
        var calm = await after.EndAsync();

        var peaks = await Task.WhenAll(groups.Select(group => group.PeakAsync()));
        var perSecond = history.Requests.Count(one => one.IsReplied) / Monotonic.Duration(over - began).TotalSeconds;
        var alarms = cluster.Watch.FalseAlarms(began, cluster.Nodes);
        context.Promise("no process exits", cluster.Running.Count == 3, $"{cluster.Running.Count} of 3 run");
        context.ReportFigure("source of the memory limit", isByKernel
            ? $"the kernel; at most {peaks.Max() >> 20} of {Limit >> 20} MiB were held"
            : $"the runtime: a heap of {(Limit * 3 / 4) >> 20} MiB");
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.Promise(
            "requests succeed again 5 s after the overload", calm.LastFailure(calm.From) < TimeSpan.FromSeconds(5), calm.Failures());
        context.ReportFigure("requests answered", $"{perSecond / Capacity * 100:0} % of capacity; {history.Failures()}");
        await context.CheckAsync(cluster, history);
    }
}
