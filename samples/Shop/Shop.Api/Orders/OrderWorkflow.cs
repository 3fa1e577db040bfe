using Mesh;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;
using Shop.Catalog;

namespace Shop.Orders;

/// <summary>The settings in the configuration section <c>Orders</c>.</summary>
public sealed class OrderOptions
{
    /// <summary>How long an order keeps its items reserved while it waits for the payment.</summary>
    public TimeSpan PaymentTimeout { get; set; } = TimeSpan.FromMinutes(15);
}

/// <summary>Reserves the items, and then handles payments and withdrawals. Each call, message and event takes effect once.</summary>
public sealed class OrderWorkflow(ShopDb db, [Deterministic] IOptions<OrderOptions> options) : IWorkflowDefinition<NewOrder>
{
    // Mesh parks a signal for an instance that has ended, so the order keeps running to record late payments.
    private static readonly TimeSpan LatePaymentPeriod = TimeSpan.FromDays(30);

    public async Task RunAsync(IWorkflowContext context, NewOrder input, CancellationToken cancellationToken)
    {
        // The commit that starts the instance also stores this view.
        var placed = SetStatus(context, new(context.Key, input.Buyer, input.Sku, input.Count, context.Now), OrderStatus.Placed);

        var price = await context.StepAsync("price", async step =>
        {
            var product = await db.Products.SingleAsync(candidate => candidate.Sku == input.Sku, step.CancellationToken);
            return product.Price;
        }, CancellationToken.None);
        var reserved = await ReserveAsync(context, placed with { Total = price * input.Count });

        var paymentDue = context.Now + options.Value.PaymentTimeout;
        var end = paymentDue + LatePaymentPeriod;
        await context.LoopAsync("events", reserved, _ => context.Now < end, async (round, order) =>
        {
            var isUnpaid = order.Status == OrderStatus.AwaitingPayment;

            // The race ends the two losers. Their signals stay queued for the next round.
            var winner = await round.RaceAsync(
                [
                    token => round.ReceiveAsync<PaymentReceived>("payment", token),
                    token => round.ReceiveRequestAsync<Withdrawal, Order>("withdrawal", token),
                    token => round.SleepUntilAsync("timeout", isUnpaid ? paymentDue : end, token),
                ],
                CancellationToken.None);
            if (winner.TryGetResult(out PaymentReceived? payment))
            {
                return AddPayment(round, order, payment.Amount);
            }

            if (winner.TryGetResult(out IWorkflowRequest<Withdrawal, Order>? withdrawal))
            {
                return Withdraw(round, order, withdrawal);
            }

            return isUnpaid ? Release(round, order, OrderStatus.Expired) : order;
        });
    }

    private static async Task<Order> ReserveAsync(IWorkflowContext context, Order order)
    {
        try
        {
            await context.To<IStock>(order.Sku).CallAsync("reserve", stock => stock.Move(-order.Count, $"order {order.Id}"));
            return SetStatus(context, order, OrderStatus.AwaitingPayment);
        }
        catch (MeshException exception) when (exception.Code == "out-of-stock")
        {
            return SetStatus(context, order, OrderStatus.OutOfStock);
        }
    }

    private static Order AddPayment(IWorkflowContext context, Order order, decimal amount)
    {
        order = order with { AmountPaid = order.AmountPaid + amount };
        context.SetView(order);
        var completesOrder = order.Status == OrderStatus.AwaitingPayment && order.AmountPaid >= order.Total;
        return completesOrder ? SetStatus(context, order, OrderStatus.Paid) : order;
    }

    private static Order Withdraw(IWorkflowContext context, Order order, IWorkflowRequest<Withdrawal, Order> request)
    {
        if (order.Status == OrderStatus.AwaitingPayment)
        {
            order = Release(context, order, OrderStatus.Withdrawn);
        }

        if (order.Status == OrderStatus.Withdrawn)
        {
            request.Reply(order);
        }
        else
        {
            request.Refuse("not-withdrawable", $"The order {order.Id} cannot be withdrawn, because its status is {order.Status}.");
        }

        return order;
    }

    private static Order Release(IWorkflowContext context, Order order, OrderStatus status)
    {
        context.To<IStock>(order.Sku).Send("release", stock => stock.Move(order.Count, $"order {order.Id}"));
        return SetStatus(context, order, status);
    }

    /// <summary>Mesh stores the view and the event in the same commit.</summary>
    private static Order SetStatus(IWorkflowContext context, Order order, OrderStatus status)
    {
        var changed = order with { Status = status };
        context.SetView(changed);
        context.Publish($"publish {status}", new OrderChanged(order.Id, status));
        return changed;
    }
}
