using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests.Recipes.Readme;

// recipe: README.md
[MeshService("shipping")]
public interface IShipping : IWorkflow<Order>;

public sealed class Shipping(ICarrier carrier) : IWorkflowDefinition<Order>
{
    public async Task RunAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken)
    {
        await context.SleepUntilAsync("wait", order.ShipAt, cancellationToken);   // survives crashes and deployments
        var retries = new StepOptions { MaxAttempts = StepOptions.UnlimitedAttempts, MaxRetryDelay = TimeSpan.FromDays(1) };
        await context.StepAsync("ship", step => carrier.ShipAsync(order, step.Id), retries, cancellationToken);
    }
}
// end recipe

// recipe: README.md
public sealed record Order(string Id, DateTimeOffset ShipAt);
public interface ICarrier { Task ShipAsync(Order order, string idempotencyKey); }
// end recipe

// recipe: README.md
public sealed class ShippingTests
{
    [Fact]
    public async Task Shipping_CarrierIsDownAndNodeIsKilled_ShipsOnce()
    {
        var (clock, carrier) = (new FakeTimeProvider(), new FakeCarrier { IsDown = true });
        await using var cluster = await MeshTestCluster.StartAsync(nodes: 3, clock,
            mesh => mesh.AddWorkflow<IShipping, Shipping>(),
            new() { Services = services => services.AddSingleton<ICarrier>(carrier) });
        var shipping = cluster.Get<IShipping>("17");
        await shipping.StartAsync(new Order("17", clock.GetUtcNow()));

        await cluster.RunFor(shipping, TimeSpan.FromDays(3));
        await cluster.KillOwnerOf<IShipping>("17");
        carrier.IsDown = false;

        Assert.Equal(WorkflowPhase.Completed, (await cluster.RunToEnd(shipping)).Phase);
        Assert.Equal(1, carrier.Parcels);
    }

    private sealed class FakeCarrier : ICarrier
    {
        public bool IsDown { get; set; }
        public int Parcels { get; private set; }
        public Task ShipAsync(Order order, string idempotencyKey) => IsDown ? throw new IOException() : Task.FromResult(++Parcels);
    }
}
// end recipe
