using System.Collections.Immutable;
using System.Text;
using Mesh.Workflows;

namespace Mesh.Faults.Services;

/// <summary>A workflow with steps, calls, sleeps and a signal.</summary>
[MeshService("delivery")]
internal interface IDeliveryRoute : IWorkflow<DeliveryRoutePlan, int>
{
    ValueTask Sign(DeliverySignature signature);
}

/// <summary>The input of a delivery.</summary>
/// <param name="Warehouse">The key that counts the calls.</param>
/// <param name="Legs">How often the workflow runs a step, calls the warehouse and sleeps.</param>
/// <param name="StepSeconds">How long each step takes.</param>
internal sealed record DeliveryRoutePlan(string Warehouse, int Legs, double StepSeconds);

internal sealed record DeliverySignature(string Name);

/// <summary>Counts how often the calls of each delivery have taken effect.</summary>
[MeshService("warehouse")]
internal interface IWarehouse
{
    /// <summary>Returns the number of calls of the delivery so far.</summary>
    ValueTask<int> Scan(string delivery);

    [ReadOnly]
    ValueTask<Warehouse> Show();
}

internal sealed record Warehouse
{
    public ImmutableDictionary<string, int> Scans { get; init; } = ImmutableDictionary<string, int>.Empty;
}

internal sealed class WarehouseService(IState<Warehouse> state) : IWarehouse
{
    public ValueTask<int> Scan(string delivery)
    {
        state.Value = new() { Scans = state.Value.Scans.SetItem(delivery, state.Value.Scans.GetValueOrDefault(delivery) + 1) };
        return new(state.Value.Scans[delivery]);
    }

    public ValueTask<Warehouse> Show() => new(state.Value);
}

/// <summary>Returns the sum of the warehouse's answers.</summary>
internal sealed class DeliveryRouteWorkflow(TimeProvider clock) : IWorkflowDefinition<DeliveryRoutePlan, int>
{
    /// <summary>Names the folder in which each process lists the steps that it begins. Without it, a node has no workflow.</summary>
    internal const string Variable = "FAULTS_STEP_FOLDER";

    private static readonly Lazy<FileStream> Begun = new(() => new(
        Path.Combine(Environment.GetEnvironmentVariable(Variable)!, $"{Environment.ProcessId}.tsv"), FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0));

    public async Task<int> RunAsync(IWorkflowContext context, DeliveryRoutePlan input, CancellationToken cancellationToken)
    {
        var sum = 0;
        for (var leg = 0; leg < input.Legs; leg++)
        {
            var name = $"drive {leg}";
            await context.StepAsync(name, step => DriveAsync(context.Key, name, input.StepSeconds, step), cancellationToken: cancellationToken);
            sum += await context.To<IWarehouse>(input.Warehouse).CallAsync($"scan {leg}", warehouse => warehouse.Scan(context.Key));
            await context.SleepAsync($"rest {leg}", TimeSpan.FromSeconds(1), cancellationToken);
        }

        await context.ReceiveAsync<DeliverySignature>("signature", cancellationToken);
        return sum;
    }

    private Task DriveAsync(string key, string name, double seconds, StepContext step)
    {
        lock (Begun)
        {
            Begun.Value.Write(Encoding.UTF8.GetBytes($"{key}\t{name}\t{step.Attempt}\t{clock.GetUtcNow().ToUnixTimeMilliseconds()}\n"));
        }

        return Task.Delay(TimeSpan.FromSeconds(seconds), clock, step.CancellationToken);
    }
}
