using System.Collections.Concurrent;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Faults.Scenarios;

/// <summary>A client outside the cluster, and keys that tick without a caller, while nodes come and go.</summary>
internal static class ApplicationScenarios
{
    private const int Changes = 10_000;
    private const int Keys = 50;
    private const int TickingKeys = 12;
    private const int JoinsWithin = 60;

    internal static Scenario[] All { get; } =
    [
        new("54", "a client makes 10,000 stored changes while each gateway is killed in turn", Tier.Night, Needs.Postgres, KillGatewaysAsync),
        new("55", "keys with timers, without callers, through a join, a drain and a kill", Tier.Night, Needs.Postgres, KeepTickingAsync),
        new("55b", "replica mode: keys with timers, without callers, through a join, a drain and a kill", Tier.Night, Needs.Postgres, context =>
        {
            context.IsReplicaMode = true;
            return KeepTickingAsync(context);
        }),
    ];

    private static NodeSetup WithTallies(NodeSetup setup, ScenarioDatabase database)
    {
        var stored = setup.WithStore(database.ConnectionString);
        return stored with { Variables = stored.Variables.SetItem(TallyService.Variable, "on") };
    }

    private static ServiceProvider CreateClient(IEnumerable<FaultyNode> gateways)
    {
        var services = new ServiceCollection();
        services.AddMeshClient(client => client.UseGateways([.. gateways.Select(node => $"{node.Address.Gateway}")]).UseTimeout(TimeSpan.FromMinutes(1)));
        return services.BuildServiceProvider();
    }

    private static async Task KillGatewaysAsync(ScenarioContext context)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = await context.StartAsync(3, setUp: (setup, _) => WithTallies(setup, database));
        await using var client = CreateClient(cluster.Nodes);
        var mesh = client.GetRequiredService<IMesh>();
        using var stopListening = new CancellationTokenSource();
        var listener = new TallyListener();
        var listening = listener.RunAsync(mesh, stopListening.Token);
        var replies = new ConcurrentQueue<Tallied>();
        var failures = new ConcurrentQueue<string>();

        foreach (var (numbers, node) in Enumerable.Range(0, Changes).Chunk((Changes / cluster.Nodes.Length) + 1).Zip(cluster.Nodes))
        {
            var killAt = replies.Count + (numbers.Length / 4);
            var load = Parallel.ForEachAsync(numbers, new ParallelOptions { MaxDegreeOfParallelism = 32 }, AddAsync);
            while (replies.Count < killAt && !load.IsCompleted)
            {
                await context.DelayAsync(0.01);
            }

            context.Promise($"{node.Name} is killed under load", !load.IsCompleted, $"after {replies.Count} changes");
            await context.KillAsync(node);
            await node.StartAsync();
            await load;
            context.Promise($"{node.Name} rejoins", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes));
        }

        var stored = await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => mesh.Get<ITally>($"key-{key}").Count().AsTask()));
        context.Promise("no call fails", failures.IsEmpty, failures.FirstOrDefault() ?? $"{replies.Count} replies");
        context.Promise(
            "each change takes effect once",
            stored.All(count => count == Changes / Keys) && replies.Distinct().Count() == Changes,
            $"{stored.Sum()} stored, {replies.Distinct().Count()} distinct replies");
        context.Promise("the listener reaches the last event", 60, await ReplicaScenarios.WaitUntilAsync(context, () => Task.FromResult(listener.Last == Changes)));
        await stopListening.CancelAsync();
        await listening;
        context.Promise(
            "the listener gets each event once, or is told of the gap",
            listener.Received + listener.Missed == Changes && listener.IsInOrder,
            $"{listener.Received} received, {listener.Missed} reported as missed");

        async ValueTask AddAsync(int number, CancellationToken cancellationToken)
        {
            try
            {
                var key = $"key-{number % Keys}";
                replies.Enqueue(new(key, await mesh.Get<ITally>(key).Add()));
            }
            catch (MeshException exception)
            {
                failures.Enqueue(exception.Message);
            }
        }
    }

    private static async Task KeepTickingAsync(ScenarioContext context)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = context.Prepare(4, voters: 3, setUp: (setup, _) => WithTallies(setup, database));
        FaultyNode[] first = [.. cluster.Nodes[..3]];
        await Cluster.StartAsync(first);
        context.Promise("the cluster forms", JoinsWithin, await cluster.AgreeWithinAsync(JoinsWithin, first));
        await using (var client = CreateClient(first))
        {
            await Task.WhenAll(Enumerable.Range(0, TickingKeys).Select(key => client.GetRequiredService<IMesh>().Get<ITally>($"key-{key}").Start().AsTask()));
        }

        await cluster[4].StartAsync();
        await cluster.AgreeWithinAsync(JoinsWithin, cluster.Nodes);
        context.Promise("all keys tick after a join", 10, await WaitForTicksAsync());
        cluster[4].Terminate();
        await cluster[4].EndsWithinAsync(TimeSpan.FromSeconds(30));
        context.Promise("all keys tick after a drain", 10, await WaitForTicksAsync());
        await context.KillAsync(cluster[1]);
        context.Promise("all keys tick after a kill", 25, await WaitForTicksAsync());

        // Reads the database, so that no call can activate a key. One commit may have been under way.
        async Task<TimeSpan?> WaitForTicksAsync()
        {
            var before = await ReadVersionsAsync();
            return await ReplicaScenarios.WaitUntilAsync(
                context, async () => (await ReadVersionsAsync()).Zip(before).Count(version => version.First > version.Second + 1) == TickingKeys);
        }

        Task<long?[]> ReadVersionsAsync() => Task.WhenAll(Enumerable.Range(0, TickingKeys)
            .Select(key => database.AskAsync($"select version from mesh_state where service = 'tally' and key = 'key-{key}'")));
    }

    private sealed class TallyListener
    {
        public long Last { get; private set; }

        public long Received { get; private set; }

        public long Missed { get; private set; }

        public bool IsInOrder { get; private set; } = true;

        public async Task RunAsync(IMesh mesh, CancellationToken cancellationToken)
        {
            try
            {
                await foreach (var received in mesh.Listen<Tallied>(TallyService.TopicKey, new() { After = 0, OnMissed = OnMissed }, cancellationToken))
                {
                    IsInOrder &= received.Number == Last + 1;
                    (Last, Received) = (received.Number, Received + 1);
                }
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // The scenario has ended.
            }
        }

        private ValueTask OnMissed(MissedEvents gap)
        {
            (Last, Missed) = (gap.After, Missed + gap.After - gap.Last);
            return default;
        }
    }
}
