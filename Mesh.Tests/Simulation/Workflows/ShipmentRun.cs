using Mesh.Tests.Simulation.Bank;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>Simulates shipments, which use each kind of operation. The rolling deployment adds a step.</summary>
internal sealed class ShipmentRun(RunSettings settings) : WorkflowRun(settings, Service, GetKeys(settings.Numbers), DepotKeys)
{
    private const string Service = "shipment";

    private static readonly StoredService Depots = StoredService.Of<IDepot, DepotService, Depot>();

    private readonly Dictionary<(string Key, string Step), string> _stepIds = [];

    private static IEnumerable<string> DepotKeys => Enumerable.Range(0, ShipmentWorkflow.Depots).Select(number => $"depot-{number}");

    public static Verdict Run(
        ulong seed, int instances, Safeguards? safeguards = null, bool traced = false) =>
        Run(() => new ShipmentRun(new(seed, instances, safeguards ?? Safeguards.All, traced)), nameof(ShipmentTests));

    /// <summary>Runs one step at a time on each node, so that the faults meet steps that wait for a worker.</summary>
    public static Verdict RunWithQueuedSteps(ulong seed, int instances, Safeguards safeguards) => Run(
        () => new ShipmentRun(new(seed, instances, safeguards, IsTraced: false)) { QueuesSteps = true },
        nameof(ShipmentTests));

    protected override StoredService[] CreateServices(EngineNode node, IServiceCollection dependencies, bool isUpgraded)
    {
        node.Settings = QueuesSteps ? node.Settings with { Steps = 1 } : node.Settings;
        dependencies.AddSingleton<DoWork>(RunStepAsync);
        return [Depots, node.CreateWorkflow<IShipment, WorkflowState>(isUpgraded ? typeof(NewShipmentWorkflow) : typeof(ShipmentWorkflow))];
    }

    protected override async Task RunCallerAsync(int number)
    {
        await CallAsync($"s{number}", "start", $$"""{"input":{{number}}}""");
        await DelayAsync(Random.SecondsByScale(0.01, 10));
        await CallAsync($"s{number}", "confirm", """{"confirmation":{"points":1000}}""");
    }

    protected override Instance ReadInstance(string key) => Read<WorkflowState>(Service, key).Instance;

    protected override bool HaveAllEnded() => Numbers.All(number => ReadInstance($"s{number}").EndedAt is not null);

    protected override void Audit()
    {
        var effects = DepotKeys.SelectMany(key => Read<Depot>("depot", key).Effects).ToDictionary();
        foreach (var number in Numbers)
        {
            var instance = ReadInstance($"s{number}");
            if (instance is not { Phase: WorkflowPhase.Completed, Signals: [] }
                || instance.Result?.Text != $"{ShipmentWorkflow.GetResult(number)}")
            {
                Broken.Add($"an instance has not completed with its result: s{number} is {RawJson.FromRecord(instance).Text}");
            }

            Broken.AddRange(
                from effect in ShipmentWorkflow.Effects
                let count = effects.GetValueOrDefault($"s{number} {effect}")
                where count != 1
                select $"a call has not taken effect once: '{effect}' of s{number}, {count} times");
        }
    }

    private static IEnumerable<string> GetKeys(IEnumerable<int> numbers) =>
        numbers.Select(number => $"s{number}").Concat(numbers.Where(ShipmentWorkflow.HasChild).Select(number => $"s{number}-child"));

    private async Task<int> RunStepAsync(string key, string step, StepContext context, int value)
    {
        if (ReadInstance(key).Open.Find(open => open.Name == step) is not { Outcome: null })
        {
            Broken.Add($"a step ran while the store had its result, or did not have the step: '{step}' of {key}");
        }

        if (_stepIds.GetValueOrDefault((key, step), context.Id) != (_stepIds[(key, step)] = context.Id))
        {
            Broken.Add($"the ID of a step has changed: '{step}' of {key}");
        }

        await WorkAsync(Random.SecondsByScale(0.001, 3), context);
        return context.Attempt == 1 && Random.Chance(0.1) ? throw new IOException("The carrier does not answer.") : value;
    }
}
