using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;
using Mesh.Workflows;

namespace Mesh.Faults.Scenarios;

/// <summary>Workflows, while nodes and the database fail.</summary>
internal static class WorkflowScenarios
{
    private const int Instances = 1_000;
    private const int Warehouses = 50;
    private const int Legs = 5;
    private const int LongSteps = 24;
    private const string Unfinished = "select count(*) from mesh_state where service = 'delivery' and state->>'phase' <> 'Completed'";

    internal static readonly ImmutableArray<BankFaultKind> Faults =
        [BankFaultKind.Kill, BankFaultKind.KillBeforeAnswers, BankFaultKind.LongFreeze, BankFaultKind.DatabaseRestart, BankFaultKind.Deployment];

    internal static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Web) { Converters = { new JsonStringEnumConverter() } };

    internal static Scenario[] All { get; } =
    [
        new("57", "1,000 workflows through kills, a pause, a database restart and a rolling deployment", Tier.Night, Needs.Postgres, BreakAsync),
        new("57b", "replica mode: 1,000 workflows through kills, a pause, a database restart and a rolling deployment", Tier.Night, Needs.Postgres, context =>
        {
            context.IsReplicaMode = true;
            return BreakAsync(context);
        }),
        new(
            "57c",
            "requests, views, limits, checkpoints, retries and restarts through the same faults",
            Tier.Night,
            Needs.Postgres,
            PrintJobs.BreakAsync),
        new("58", "steps of five minutes while their keys move, and a node drains with running steps", Tier.Night, Needs.Postgres, MoveAsync),
    ];

    private static async Task BreakAsync(ScenarioContext context)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        ImmutableArray<DatabaseRelay> relays = [.. Enumerable.Range(0, 3).Select(_ => context.DisposeAtEnd(new DatabaseRelay(context.OwnAddress.Host, database.Socket)))];
        var cluster = await context.StartAsync(3, setUp: (setup, number) => WithWorkflows(context, setup.WithStore(relays[number - 1].ConnectionString)));
        using var caller = new RepeatingCaller(cluster.Nodes.Select(node => node.Address.Gateway));

        // Each fault meets a new batch of instances, in addition to those that are still running.
        var batches = new Queue<int[]>(Enumerable.Range(0, Instances).Chunk(Instances / Faults.Length));
        var starts = new List<Task>();
        var faults = new BankFaults(context, cluster, database, relays, book: null)
        {
            BeforeEach = () =>
            {
                starts.AddRange(batches.Dequeue().Select(async number =>
                {
                    await context.DelayAsync(number % 100 / 50.0);
                    await StartAsync(caller, $"d{number}", new($"w{number % Warehouses}", Legs, StepSeconds: 0.5), number);
                }));
                return context.DelayAsync(1.5);
            },
        };
        await faults.RunAndPromiseAsync(Faults, TimeSpan.Zero);
        await Task.WhenAll(starts);

        context.Promise("all instances complete after the last fault", 90, await Mailboxes.SettleAsync(context, database.AskAsync, Unfinished, 120));
        await PromiseEffectsAsync(context, caller);
        await Mailboxes.PromiseNoneParkedAsync(context, database.AskAsync);
    }

    private static async Task PromiseEffectsAsync(ScenarioContext context, RepeatingCaller caller)
    {
        var scans = new Dictionary<string, int>();
        for (var number = 0; number < Warehouses; number++)
        {
            (await caller.CallAsync(new("warehouse", $"w{number}", "show", new { }))).Read<Warehouse>().Scans.ToList().ForEach(scan => scans.Add(scan.Key, scan.Value));
        }

        var (wrongResults, late, begun) = (0, new List<string>(), ReadSteps(context).ToLookup(step => step.Key));
        for (var number = 0; number < Instances; number++)
        {
            var key = $"d{number}";
            wrongResults += (await ReadAsync<WorkflowStatus<int>>(caller, key, "status")).Result == Legs * (Legs + 1) / 2 ? 0 : 1;
            var recorded = (await ReadAsync<WorkflowEvent[]>(caller, key, "history")).ToDictionary(entry => entry.Name, entry => entry.At);
            late.AddRange(begun[key].Where(step => !(step.At <= recorded.GetValueOrDefault(step.Name))).Select(step => $"{step.Name} of {key}"));
        }

        var steps = begun.Sum(instance => instance.Count());
        context.Promise("each instance has its result", wrongResults == 0, $"{Instances - wrongResults} of {Instances}");
        context.Promise("each call takes effect once", scans.Count == Instances && scans.Values.All(count => count == Legs), $"{scans.Values.Sum()} of {Instances * Legs}");
        context.Promise(
            "no step runs again after its result was recorded",
            late.Count == 0 && steps >= Instances * Legs,
            late.Count > 0 ? string.Join(", ", late.Take(3)) : $"{steps} runs of {Instances * Legs} steps");
    }

    private static async Task MoveAsync(ScenarioContext context)
    {
        var seconds = context.FullOrShort(300, 40);
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var cluster = context.Prepare(4, voters: 3, setUp: (setup, _) => WithWorkflows(context, setup.WithStore(database.ConnectionString)));
        FaultyNode[] first = [.. cluster.Nodes[..3]];
        await Cluster.StartAsync(first);
        await cluster.AgreeWithinAsync(60, first);
        using var caller = new RepeatingCaller(first.Select(node => node.Address.Gateway));
        string[] keys = [.. Enumerable.Range(0, LongSteps).Select(number => $"long{number}")];
        await Task.WhenAll(keys.Select(key => StartAsync(caller, key, new("w", Legs: 1, seconds), turn: 0)));

        await cluster[4].StartAsync();
        await cluster.AgreeWithinAsync(60, cluster.Nodes);
        var moved = await CountOnLastNodeAsync(keys);
        context.Promise("keys move while their steps run", moved > 0 && await database.AskAsync(Unfinished) == LongSteps, $"{moved} of {LongSteps}");
        context.Promise("the instances complete", seconds + 10, await Mailboxes.SettleAsync(context, database.AskAsync, Unfinished, seconds + 30));
        context.Promise($"each step of {seconds} s runs once", ReadSteps(context).Count == LongSteps, $"{ReadSteps(context).Count} runs");

        string[] drained = [.. keys.Select(key => $"{key}-drained")];
        await Task.WhenAll(drained.Select(key => StartAsync(caller, key, new("w", Legs: 1, StepSeconds: 300), turn: 0)));
        var running = await CountOnLastNodeAsync(drained);
        var began = Monotonic.Now;
        cluster[4].Terminate();
        await cluster[4].EndsWithinAsync(TimeSpan.FromSeconds(30));
        context.Promise($"a node with {running} running steps exits", 15, running > 0 ? Monotonic.Duration(Monotonic.Now - began) : null);
        context.Promise(
            "the drained node's steps rerun elsewhere, and no attempt has failed",
            5,
            await ReplicaScenarios.WaitUntilAsync(context, () => Task.FromResult(ReadSteps(context).Count(step => step.Attempt == 1) == (2 * LongSteps) + running)));

        async Task<int> CountOnLastNodeAsync(string[] instances) =>
            (await Task.WhenAll(instances.Select(key => caller.CallAsync(new("delivery", key, "status", new { }))))).Count(answer => answer.Node == cluster[4].Name);
    }

    internal static NodeSetup WithWorkflows(ScenarioContext context, NodeSetup setup) =>
        setup with { Variables = setup.Variables.SetItem(DeliveryRouteWorkflow.Variable, Directory.CreateDirectory(GetStepFolder(context)).FullName) };

    internal static string GetStepFolder(ScenarioContext context) => Path.Combine(context.Folder, "steps");

    private static List<(string Key, string Name, int Attempt, DateTimeOffset At)> ReadSteps(ScenarioContext context) =>
    [
        .. from file in Directory.GetFiles(GetStepFolder(context), "*.tsv")
           from line in File.ReadLines(file)
           let cells = line.Split('\t')
           select (cells[0], cells[1], int.Parse(cells[2], CultureInfo.InvariantCulture), DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(cells[3], CultureInfo.InvariantCulture))),
    ];

    private static async Task StartAsync(RepeatingCaller caller, string key, DeliveryRoutePlan input, int turn)
    {
        await caller.CallAsync(new("delivery", key, "start", new { input }) { Id = $"{key}-start", Turn = turn });
        await caller.CallAsync(new("delivery", key, "sign", new { signature = new DeliverySignature(key) }) { Id = $"{key}-sign", Turn = turn });
    }

    private static async Task<T> ReadAsync<T>(RepeatingCaller caller, string key, string method) =>
        JsonSerializer.Deserialize<T>((await caller.CallAsync(new("delivery", key, method, new { }))).Json!, Json)!;
}
