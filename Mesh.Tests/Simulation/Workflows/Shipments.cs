using System.Collections.Immutable;
using Mesh.Workflows;

namespace Mesh.Tests.Simulation.Workflows;

[MeshService("shipment")]
internal interface IShipment : IWorkflow<int, int>
{
    ValueTask Confirm(Confirmation confirmation);
}

internal sealed record Confirmation(int Points);

/// <summary>Counts how often each call has taken effect.</summary>
[MeshService("depot")]
internal interface IDepot
{
    ValueTask<int> Count(string effect);
}

internal sealed record Depot
{
    public ImmutableSortedDictionary<string, int> Effects { get; init; } = ImmutableSortedDictionary<string, int>.Empty;
}

internal sealed class DepotService(IState<Depot> state) : IDepot
{
    public ValueTask<int> Count(string effect)
    {
        state.Value = new() { Effects = state.Value.Effects.SetItem(effect, state.Value.Effects.GetValueOrDefault(effect) + 1) };
        return new(state.Value.Effects[effect]);
    }
}

/// <summary>Runs the code of a step in the simulated world, and returns the value that it is given.</summary>
internal delegate Task<int> DoWork(string key, string step, StepContext context, int value);

/// <summary>Uses each kind of operation. Every tenth instance has a child.</summary>
internal class ShipmentWorkflow(DoWork work) : IWorkflowDefinition<int, int>
{
    public const int Depots = 20;

    /// <summary>Each of these takes effect once for each instance.</summary>
    public static readonly string[] Effects = ["reserve", "notify", "round 0", "round 1"];

    public static bool HasChild(int number) => number % 10 == 1;

    /// <summary>Returns the result of an instance. That of a child is zero.</summary>
    public static int GetResult(int number) => number + 1 + 10 + 100 + 2 + 1_000;

    public async Task<int> RunAsync(IWorkflowContext context, int number, CancellationToken cancellationToken)
    {
        if (number < 0)
        {
            return await Step(context, "assist", 0);
        }

        var depot = $"depot-{number % Depots}";
        await BeginAsync(context);
        var sum = number + await context.To<IDepot>(depot).CallAsync("reserve", service => service.Count($"{context.Key} reserve"));
        sum += (await Task.WhenAll(Step(context, "pack", 10), Step(context, "label", 100))).Sum();
        context.To<IDepot>(depot).Send("notify", service => service.Count($"{context.Key} notify"));
        sum += await context.LoopAsync("track", 0, rounds => rounds < 2, async (round, rounds) =>
        {
            await round.SleepAsync("pause", TimeSpan.FromSeconds(0.7), cancellationToken);
            return rounds + await round.To<IDepot>(depot).CallAsync("scan", service => service.Count($"{round.Key} round {rounds}"));
        });
        sum += HasChild(number) ? await context.To<IShipment>($"{context.Key}-child").RunAsync("child", -1, cancellationToken) : 0;
        return sum + (await context.ReceiveAsync<Confirmation>("confirmation", cancellationToken)).Points;
    }

    protected virtual Task BeginAsync(IWorkflowContext context) => Task.CompletedTask;

    protected Task<int> Step(IWorkflowContext context, string name, int value) =>
        context.StepAsync(name, step => work(context.Key, name, step, value));
}

/// <summary>The build of the rolling deployment, with a step that running instances catch up.</summary>
internal sealed class NewShipmentWorkflow(DoWork work) : ShipmentWorkflow(work)
{
    private readonly DoWork _work = work;

    protected override Task BeginAsync(IWorkflowContext context) => context.StepAsync("audit", step => (Task)_work(context.Key, "audit", step, 0));
}
