using Mesh;
using Mesh.Workflows;
using Microsoft.Extensions.Options;

namespace Ordering;

/// <summary>Reserves the stock, waits for the payment, and ships the order. Compensates if the order fails or is cancelled.</summary>
public sealed class OrderWorkflow(ICarrier carrier, IPaymentProvider payments, [Deterministic] IOptions<OrderOptions> options)
    : IWorkflowDefinition<Order, Parcel>
{
    private static readonly StepOptions Shipping = new() { MaxAttempts = 5, Timeout = TimeSpan.FromMinutes(1) };

    public async Task<Parcel> RunAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken)
    {
        var stock = context.To<IStock>(order.Sku);
        var isReserved = false;
        Payment? payment = null;
        try
        {
            await stock.CallAsync("reserve", item => item.Reserve(order.Count));
            isReserved = true;

            payment = await context.ReceiveAsync<Payment>("payment", options.Value.PaymentTimeout, cancellationToken)
                ?? throw MeshException.Refused("unpaid", "The payment did not arrive in time.");

            // The step does not get the workflow's token. An interrupted attempt may have shipped the parcel, so it is too late to cancel.
            return await context.StepAsync(
                "ship",
                step => carrier.ShipAsync(order, idempotencyKey: step.Id, step.CancellationToken),
                Shipping,
                CancellationToken.None);
        }
        catch (Exception exception) when (exception is MeshException or OperationCanceledException)
        {
            if (isReserved)
            {
                await stock.CallAsync("release", item => item.Release(order.Count));
            }

            // A payment can arrive after the timeout or the cancellation. The order stays open for a while, so that it can refund the payment.
            payment ??= await context.ReceiveAsync<Payment>("late payment", options.Value.LatePaymentTimeout, CancellationToken.None);
            if (payment is not null)
            {
                await RefundAsync(context, payment);
            }

            throw;
        }
    }

    private Task RefundAsync(IWorkflowContext context, Payment payment) =>
        context.StepAsync("refund", step => payments.RefundAsync(payment, idempotencyKey: step.Id, step.CancellationToken));
}
