using Mesh;
using Mesh.Workflows;
using Microsoft.Extensions.Options;
using Shop.Catalog;

namespace Shop.Orders;

/// <summary>The process of one order. The key is the order ID.</summary>
[MeshService("fulfillment"), MeshInternal]
public interface IFulfillment : IWorkflow<NewOrder>
{
    ValueTask ConfirmPayment(PaidInFull payment);
}

public sealed record PaidInFull(decimal Amount);

/// <summary>The settings in the configuration section <c>Orders</c>.</summary>
public sealed class OrderOptions
{
    /// <summary>How long an order keeps its items reserved while it waits for the payment.</summary>
    public TimeSpan PaymentTimeout { get; set; } = TimeSpan.FromMinutes(15);
}

/// <summary>Reserves the items, and waits for the payment. Each call takes effect once, also in the tables.</summary>
public sealed class FulfillmentWorkflow([Deterministic] IOptions<OrderOptions> options) : IWorkflowDefinition<NewOrder>
{
    public async Task RunAsync(IWorkflowContext context, NewOrder input, CancellationToken cancellationToken)
    {
        var stock = context.To<IStock>(input.Sku);
        var reason = $"order {context.Key}";
        try
        {
            await stock.CallAsync("reserve", items => items.Move(-input.Count, reason));
        }
        catch (MeshException exception) when (exception.Code == "out-of-stock")
        {
            await SetStatusAsync(context, OrderStatus.OutOfStock);
            return;
        }

        await SetStatusAsync(context, OrderStatus.AwaitingPayment);
        var payment = await context.ReceiveAsync<PaidInFull>("payment", options.Value.PaymentTimeout, CancellationToken.None);
        if (payment is null)
        {
            await stock.CallAsync("release", items => items.Move(input.Count, reason));
            await SetStatusAsync(context, OrderStatus.Expired);
            return;
        }

        await SetStatusAsync(context, OrderStatus.Paid);
    }

    private static Task SetStatusAsync(IWorkflowContext context, OrderStatus status) =>
        context.To<IOrder>(context.Key).CallAsync($"set {status}", order => order.SetStatus(status));
}
