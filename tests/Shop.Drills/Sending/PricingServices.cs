using Mesh;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Shop.Catalog;

namespace Shop.Drills.Sending;

public sealed record NewPrice(decimal Amount);

/// <summary>Runs the shop's handler for a call, a message or an event. The key is the SKU.</summary>
[MeshService("pricing")]
public interface IPricing
{
    ValueTask Change(NewPrice price);

    [On<NewPrice>]
    ValueTask Follow(NewPrice price);
}

public sealed class PricingService(MeshKey sku, ChangePriceHandler handler, IMeshDb<ShopDb> db) : IPricing
{
    public async ValueTask Change(NewPrice price)
    {
        await handler.HandleAsync(sku.Value, price.Amount);

        // The handler is idempotent, so only this row would show a second commit.
        await db.Context.Database.ExecuteSqlAsync($"insert into key_commit values ({sku.Value})");
    }

    public ValueTask Follow(NewPrice price) => Change(price);
}

/// <summary>Runs the shop's handler in a step. The view exists when the step has completed.</summary>
[MeshService("repricing")]
public interface IRepricing : IWorkflow<NewPrice>, IWorkflowView<NewPrice>;

public sealed class RepricingWorkflow : IWorkflowDefinition<NewPrice>
{
    public async Task RunAsync(IWorkflowContext context, NewPrice input, CancellationToken cancellationToken)
    {
        var sku = context.Key;
        await context.StepAsync(
            "change",
            async step => await step.Services.GetRequiredService<ChangePriceHandler>().HandleAsync(sku, input.Amount),
            cancellationToken);
        context.SetView(input);
    }
}

/// <summary>Records each domain event exactly once.</summary>
[MeshService("event-log")]
public interface IEventLog
{
    [On<ShopEvent>]
    ValueTask Add(ShopEvent shopEvent);
}

public sealed class EventLog(IMeshDb<ShopDb> db) : IEventLog
{
    public async ValueTask Add(ShopEvent shopEvent) =>
        await db.Context.Database.ExecuteSqlAsync($"insert into received_event values ({((PriceChanged)shopEvent).Sku})");
}

/// <summary>A stateless receiver, which records each message at least once.</summary>
[MeshService("notifier")]
public interface INotifier
{
    ValueTask Notify(string sku);
}

public sealed class Notifier(ShopDb db) : INotifier
{
    public async ValueTask Notify(string sku) => await db.Database.ExecuteSqlAsync($"insert into notification values ({sku})");
}
