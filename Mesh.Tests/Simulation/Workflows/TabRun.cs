using Mesh.Tests.Simulation.Bank;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>
/// Simulates tabs, which use views, requests, retries, restarts, checkpoints, a filter and a limit. Each key has two runs.
/// </summary>
internal sealed class TabRun(RunSettings settings)
    : WorkflowRun(settings, Service, GetKeys(settings.Numbers), [TabWorkflow.Limit]), ITabSteps, IStepFilter
{
    private const string Service = "tab";
    private const int Pages = 4;
    private const int Concurrency = 6;
    private const int ConcurrencyPerPartition = 2;

    private readonly Dictionary<(string Key, int Run), int> _storedPages = [];
    private readonly Dictionary<string, int> _runsByStepId = [];
    private readonly HashSet<(string Key, int Run)> _repaired = [];
    private StepContext? _filtered;

    public static Verdict Run(ulong seed, int instances, Safeguards? safeguards = null, bool traced = false) =>
        Run(() => new TabRun(new(seed, instances, safeguards ?? Safeguards.All, traced)), nameof(TabTests));

    public Task InvokeAsync(StepCall call, Func<Task> next)
    {
        _filtered = call.Step;
        return next();
    }

    public async Task PrintAsync(string key, TabInput input, StepContext step)
    {
        var (first, holders) = (step.GetCheckpoint<int>(), ReadClaims(LimitState.Holders));
        Check(_filtered?.Id == step.Id, $"an attempt has bypassed the filter: {key}");
        Check(_runsByStepId.TryAdd(step.Id, input.Run) || _runsByStepId[step.Id] == input.Run, $"two runs share the ID of a step: {key}");
        Check(first >= _storedPages.GetValueOrDefault((key, input.Run)), $"an attempt has lost a checkpoint: {key} at page {first}");
        Check(holders.Exists(holder => holder.Key == key), $"an attempt has begun without a slot: {key}");
        Check(
            holders.Count <= Concurrency
                && holders.CountBy(holder => holder.Ticket.PartitionKey).All(count => count.Value <= ConcurrencyPerPartition),
            $"the limit has granted too many slots: {holders.Count}");
        for (var page = first; page < Pages; page++)
        {
            await WorkAsync(Random.SecondsByScale(0.001, 0.5), step);
            if (step.Attempt == 1 && Random.Chance(0.05))
            {
                throw new IOException("The printer has no paper.");
            }

            await step.CheckpointAsync(page + 1);
            _storedPages[(key, input.Run)] = Math.Max(page + 1, _storedPages.GetValueOrDefault((key, input.Run)));
        }
    }

    public void Review(string key, TabInput input)
    {
        if (input.Number % 3 == 0 && !_repaired.Contains((key, input.Run)))
        {
            throw MeshException.Refused("not-reviewed", "The reviewer is away.");
        }
    }

    protected override StoredService[] CreateServices(EngineNode node, IServiceCollection dependencies, bool isUpgraded)
    {
        dependencies.AddSingleton<ITabSteps>(this).AddSingleton(new StepFilters([this]));
        node.Limits[TabWorkflow.Limit] = new(Concurrency, ConcurrencyPerPartition, new(20, Second));
        return [node.CreateWorkflow<ITab, WorkflowState<TabView>>(typeof(TabWorkflow)), node.CreateLimits()];
    }

    protected override async Task RunCallerAsync(int number)
    {
        var key = $"t{number}";
        for (var run = 1; run <= 2; run++)
        {
            var input = $$"""{"number":{{number}},"run":{{run}}}""";
            if (run == 2)
            {
                await CallAsync(key, "startWith", $$$"""{"input":{{{input}}},"options":{"restart":"IfEnded"}}""");
            }

            foreach (var (cents, total) in new[] { (run, run), (10 * run, 11 * run), (100 * run, 111 * run) })
            {
                var item = $$""" "item":{"cents":{{cents}}} """;
                var answer = cents == 1
                    ? await CallAsync(key, "open", $$"""{"input":{{input}},{{item}}}""")
                    : await CallAsync(key, "add", $"{{{item}}}", id: $"add{cents}");
                Check(answer == $"{total}", $"a request has the wrong answer: {key} has answered {answer}, not {total}");
                Check(ReadView(key) == new TabView(run, total), $"the view is not that of the last answer: {key} has {ReadView(key)}");
                if (cents == 10)
                {
                    var repeated = await CallAsync(key, "add", $"{{{item}}}", id: $"add{cents}");
                    Check(repeated == answer, $"a request has two answers: {key} has answered {answer}, and then {repeated}");
                }
            }

            if (await WaitForEndAsync(key) is { Phase: WorkflowPhase.Failed } && _repaired.Add((key, run)))
            {
                await CallAsync(key, "retry", "{}", id: $"retry{run}");
            }

            var instance = await WaitForEndAsync(key);
            Check(
                instance is { Phase: WorkflowPhase.Completed, Signals: [] } && instance.Result?.Text == $"{1_111 * run}",
                $"a run has not completed with its result: run {run} of {key} is {RawJson.FromRecord(instance).Text}");
        }
    }

    protected override Instance ReadInstance(string key) => Read<WorkflowState<TabView>>(Service, key).Load();

    protected override bool HaveAllEnded() => true; // each caller waits for its instance

    protected override void Audit()
    {
        Check(_storedPages.Count > 0 && Numbers.All(number => ReadView($"t{number}") == new TabView(2, 222)), "a caller has not finished");
        Check(ReadClaims(LimitState.Holders).Count + ReadClaims(LimitState.Waiters).Count == 0, "the limit still has a holder or a waiter");
    }

    private static IEnumerable<string> GetKeys(IEnumerable<int> numbers) => numbers.SelectMany(
        number => TabWorkflow.HasChild(number) ? [$"t{number}", $"t{number}-child1", $"t{number}-child2"] : new[] { $"t{number}" });

    private async Task<Instance> WaitForEndAsync(string key)
    {
        while (ReadInstance(key).EndedAt is null && World.Now < Timeout)
        {
            await DelayAsync(Random.SecondsByScale(0.05, 0.5));
        }

        return ReadInstance(key);
    }

    private TabView? ReadView(string key) => ReadInstance(key).View?.ToRecord<TabView>();

    private List<SlotClaim> ReadClaims(string collection) =>
    [
        .. Server.Tables.Collections.GetEntries(new(LimitCalls.Service, TabWorkflow.Limit), collection)
            .Select(entry => RawJson.FromUtf8(entry.Value).ToRecord<SlotClaim>()),
    ];

    private void Check(bool isKept, string promise)
    {
        if (!isKept)
        {
            Broken.Add(promise);
        }
    }
}
