using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.Manual;

// recipe: README.md
[MeshService("stock")]
public interface IStock { ValueTask<int> Sell(Order order, CancellationToken cancellationToken = default); }

public sealed class StockService(IState<Stock> state, IMeshDb<ShopDb> db, IMessages messages) : IStock
{
    public ValueTask<int> Sell(Order order, CancellationToken cancellationToken)
    {
        if (state.Value.Left == 0)
        {
            throw MeshException.Refused("sold-out", "Nothing is left.");
        }

        state.Value = new() { Left = state.Value.Left - 1 };               // the key's state
        db.Context.Orders.Add(order);                                      // a row in your own table
        messages.To<IShipping>(order.Id).Send(s => s.StartAsync(order));   // a message that starts a workflow
        return new(state.Value.Left);                                      // one commit stores all three
    }
}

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

public sealed record Stock { public int Left { get; init; } = 100; }
public sealed record Order(string Id, DateTimeOffset ShipAt);
public interface ICarrier { Task ShipAsync(Order order, string idempotencyKey); }
public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options) { public DbSet<Order> Orders => Set<Order>(); }
// end recipe
