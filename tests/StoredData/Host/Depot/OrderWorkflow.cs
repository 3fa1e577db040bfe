using System.Globalization;
using Mesh;
using Mesh.Workflows;

namespace StoredData.Depot;

/// <summary>The code that started the stored orders sent a fax, insured no order, and threw if a voucher had a percent sign.</summary>
[Retired("fax")]
public sealed class OrderWorkflow(Partners partners) : IWorkflowDefinition<Order, Receipt>
{
    public async Task<Receipt> RunAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken)
    {
        var (key, stock) = (context.Key, context.To<IStock>(order.Sku));
        await stock.CallAsync("take", item => item.Take(order.Count));
        try
        {
            if (context.IsChanged("confirmation"))
            {
                await context.StepAsync("confirm", step => partners.CallAsync("confirm", key, step), CancellationToken.None);
            }

            var isInsured = context.IsChanged(name: "insurance");
            if (isInsured)
            {
                await context.StepAsync("insure", step => partners.CallAsync("insure", key, step), CancellationToken.None);
            }

            var payment = await WaitForPaymentAsync(context, order, cancellationToken);
            var cents = Discount(payment, order.Voucher?.TrimEnd('%'));
            return new(cents, isInsured, await DispatchAsync(context, order, cancellationToken));
        }
        catch (Exception exception) when (exception is MeshException or OperationCanceledException)
        {
            await stock.CallAsync("put back", item => item.PutBack(order.Count));
            throw;
        }
    }

    private static async Task<Payment> WaitForPaymentAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken)
    {
        if (order.CoolingOff is { } duration)
        {
            await context.SleepAsync("cooling off", duration, cancellationToken);
        }

        if (order.NotBefore is { } time)
        {
            await context.SleepUntilAsync("not before", time: time, cancellationToken: cancellationToken);
        }

        return order.PayWithin is not { } timeout
            ? await context.ReceiveAsync<Payment>("payment", cancellationToken)
            : await context.ReceiveAsync<Payment>("payment", timeout: timeout, cancellationToken)
                ?? throw MeshException.Refused("unpaid", "No payment has arrived in time.", new { order.Count });
    }

    /// <summary>Throws if the voucher is not a number, which blocks the instance.</summary>
    private static int Discount(Payment payment, string? voucher) => payment.Cents * (100 - int.Parse(voucher ?? "0", CultureInfo.InvariantCulture)) / 100;

    private static async Task<Parcel> DispatchAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken)
    {
        var parcel = await context.To<IShipment>(context.Key).RunAsync("shipment", input: new Consignment(order.SignBy), cancellationToken);
        context.Publish("notice", new Notice("dispatched"));
        return parcel;
    }
}

/// <summary>A version that has dropped operations without retiring them, so a replay of a stored order must block.</summary>
public sealed class CarelessOrderWorkflow : IWorkflowDefinition<Order, Receipt>
{
    public async Task<Receipt> RunAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken) =>
        new((await context.ReceiveAsync<Payment>("payment", cancellationToken)).Cents, IsInsured: false, new("", "", null));
}
