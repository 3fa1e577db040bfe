using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;
using Npgsql;

namespace Mesh.Faults.Scenarios;

/// <summary>Many replicas start, die and stop at once on a default PostgreSQL, while stored keys are called.</summary>
internal sealed class ScaleScenarios(ScenarioContext context, Cluster cluster)
{
    private const string ReplicaRole = "application";
    private const string OtherRole = "other_client";
    private const int GatewayCount = 2;
    private const double ChangeSeconds = 300;

    /// <summary>Long enough to call each key.</summary>
    private const double ServeSeconds = 7;

    /// <summary>The replicas that the scenario has started, and has neither killed nor stopped.</summary>
    private readonly List<FaultyNode> _members = [];

    internal static Scenario[] All { get; } =
    [
        new("74", "20 replicas start at once; three are replaced", Tier.Night, Needs.Postgres,
            run => RunAsync(run, replicas: 23, scenario => scenario.ReplaceAsync())),
        new("75", "scaling from 3 to 10 replicas and back", Tier.Night, Needs.Postgres,
            run => RunAsync(run, replicas: 10, scenario => scenario.ScaleAsync())),
    ];

    private static async Task RunAsync(ScenarioContext context, int replicas, Func<ScaleScenarios, Task> run)
    {
        // A superuser could also take the connections that PostgreSQL reserves.
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        await database.FillAsync(
            $"create role {ReplicaRole} login; create role {OtherRole} login; grant usage, create on schema public to {ReplicaRole}");
        var maxConnections = await database.AskAsync("show max_connections");

        // The suite's own polling would take much of the processors that the replicas share.
        context.IsObserved = false;
        var cluster = DefaultReplicas.Prepare(context, replicas, _ => GetConnectionString(ReplicaRole), StoredCounterServices.Variable);
        foreach (var node in cluster.Nodes)
        {
            node.SetVariable(NodeSetup.RecordVariable, "");
            node.SetVariable(PoolStarver.Variable, "off");
            node.SetVariable(NodeSetup.OnlyCountersVariable, "on");

            // The JIT compilers of all new processes would take the processors, so they optimize only the hottest methods.
            node.SetVariable("DOTNET_TC_CallCountThreshold", "0x4000");
            node.SetVariable("DOTNET_EnableWriteXorExecute", "0");
        }

        var probe = new ConnectionProbe(GetConnectionString(OtherRole), ReplicaRole);
        try
        {
            await run(new ScaleScenarios(context, cluster));
        }
        finally
        {
            await probe.DisposeAsync();
            context.Promise(
                "another client can always connect",
                probe.Failures == 0,
                $"{probe.Failures} of {probe.Attempts} attempts failed{(probe.Failures == 0 ? "" : ": ")}{probe.FirstFailure}");
            context.ReportFigure("most connections of the replicas", $"{probe.MostConnections} of {maxConnections}");
        }

        string GetConnectionString(string role) =>
            new NpgsqlConnectionStringBuilder(database.ConnectionString) { Username = role }.ConnectionString;
    }

    private static async Task<Dictionary<string, string>?> ReadMembersAsync(FaultyNode node) =>
        await node.GetJsonAsync("/v1/members") is { } answer
            ? ClusterObserver.Read(node.Name, answer).Members
                .Where(member => !member.Value.StartsWith("removed", StringComparison.Ordinal))
                .ToDictionary()
            : null;

    private Task ReplaceAsync()
    {
        const int Replicas = 20;

        // A replacement needs seconds of processor time before its first reply. With a twentieth of two cores, that takes a whole deadline.
        foreach (var node in cluster.Nodes.Take(Replicas))
        {
            node.HasLowPriority = true;
        }

        return RunUnderLoadAsync(Replicas, callsPerSecond: 10, KillAndReplaceAsync);
    }

    private async Task KillAndReplaceAsync(FaultyNode[] spares, CallResult[] callsBefore)
    {
        var victims = _members.Skip(GatewayCount)
            .OrderByDescending(node => callsBefore.Count(call => call.Node == node.Name))
            .Take(spares.Length)
            .ToList();
        PromiseServed("the killed replicas served keys", victims, callsBefore);

        var killedAt = Monotonic.Now;
        _members.RemoveAll(victims.Contains);
        var survivors = _members.ToList();
        await Task.WhenAll(victims.Select(context.KillAsync));
        await StartAsync(spares);
        await WaitForEachAsync("time to remove the killed replicas", killedAt, survivors, async node =>
            await ReadMembersAsync(node) is { } seen && !victims.Exists(victim => seen.ContainsKey(victim.Name)));
        await WaitForClusterAsync("time to replace the killed replicas", killedAt);
    }

    private Task ScaleAsync() => RunUnderLoadAsync(replicas: 3, callsPerSecond: 25, async (spares, _) =>
    {
        await GrowAsync(spares);
        await context.DelayAsync(ServeSeconds);

        var stoppedAt = Monotonic.Now;
        foreach (var spare in spares)
        {
            _members.Remove(spare);
            spare.Terminate();
        }

        await WaitForClusterAsync($"time to shrink to {_members.Count} replicas", stoppedAt);
        await WaitForEachAsync("time until the stopped replicas have exited", stoppedAt, spares, node => Task.FromResult(!node.IsRunning));
        context.Promise(
            "each stopped replica exits with code 0",
            spares.All(node => node.ExitCode == 0),
            string.Join(", ", spares.Select(node => node.ExitCode)));
    });

    /// <summary>Forms a cluster, and changes it under load. The change gets the replicas that have not started, and the calls so far.</summary>
    private async Task RunUnderLoadAsync(int replicas, int callsPerSecond, Func<FaultyNode[], CallResult[], Task> change)
    {
        FaultyNode[] spares = [.. cluster.Nodes.Skip(replicas)];
        await GrowAsync([.. cluster.Nodes.Take(replicas)]);
        using var load = new StoredCounterLoad(context, cluster.Nodes.Take(GatewayCount)) { CallsPerSecond = callsPerSecond };
        await load.WarmUpAsync();
        var before = await load.RunDuringAsync(context.DelayAsync(ServeSeconds));
        context.ReportFigure("slowest stored call before the change", before.Max(call => call.Took));

        var calls = await load.RunDuringAsync(ChangeAsync());
        context.ReportFigure("slowest stored call", calls.Max(call => call.Took));
        PromiseServed("the new replicas serve keys", [.. spares], calls);
        await load.CheckAsync();
        await WaitForClusterAsync("time to confirm one cluster at the end", Monotonic.Now);
        context.Promise(
            "no replica exits by itself",
            _members.TrueForAll(node => node.IsRunning),
            $"{_members.Count(node => !node.IsRunning)} exited");

        async Task ChangeAsync()
        {
            await context.DelayAsync(1); // so that the change meets calls in flight
            await change(spares, before);
            await context.DelayAsync(ServeSeconds);
        }
    }

    private void PromiseServed(string what, List<FaultyNode> nodes, CallResult[] calls)
    {
        var served = calls.Count(call => nodes.Exists(node => node.Name == call.Node));
        context.Promise(what, served > 0, $"{served} of {calls.Length} calls");
    }

    private async Task GrowAsync(FaultyNode[] nodes)
    {
        var startedAt = Monotonic.Now;
        await StartAsync(nodes);
        await WaitForClusterAsync($"time to form one cluster of {_members.Count}", startedAt);
    }

    private Task StartAsync(FaultyNode[] nodes)
    {
        _members.AddRange(nodes);
        return Cluster.StartAsync(nodes);
    }

    private Task WaitForClusterAsync(string figure, long since) => WaitForEachAsync(figure, since, _members, async node =>
        await ReadMembersAsync(node) is { } seen
        && seen.Count == _members.Count
        && _members.TrueForAll(member => seen.GetValueOrDefault(member.Name) == "up")
        && await node.IsReadyAsync());

    /// <summary>Waits until a condition has been true once for each node, and reports the time.</summary>
    private async Task WaitForEachAsync(string figure, long since, IEnumerable<FaultyNode> nodes, Func<FaultyNode, Task<bool>> condition)
    {
        var pending = nodes.ToList();
        while (pending.Count > 0)
        {
            if (_members.Find(node => !node.IsRunning) is { } exited)
            {
                throw new InvalidOperationException($"Replica {exited.Name} exited by itself with code {exited.ExitCode}.");
            }

            if (Monotonic.Duration(Monotonic.Now - since).TotalSeconds > ChangeSeconds)
            {
                throw new TimeoutException($"The {figure} exceeds {ChangeSeconds} s for {string.Join(", ", pending.Select(node => node.Name))}.");
            }

            // Only one node is polled, because the answers cost processor time that the replicas need.
            if (await condition(pending[0]))
            {
                var results = await Task.WhenAll(pending.Select(condition));
                pending = [.. pending.Where((_, index) => !results[index])];
            }
            else
            {
                await context.DelayAsync(1);
            }
        }

        context.ReportFigure(figure, Monotonic.Duration(Monotonic.Now - since));
    }
}
