using Mesh.Workflows;

namespace Mesh.Browser.Samples;

[MeshService("mail")]
internal interface IShopMail
{
    Task SendReceipt(int order);

    Task AskForReview(int order);

    Task SendDigest();
}

[MeshService("invoices")]
internal interface IShopInvoices
{
    Task Upload(int order, string customer, int cents);

    Task UpdateExchangeRates();
}

[MeshService("webhooks")]
internal interface IShopWebhooks
{
    Task Post(int order);
}

[MeshService("order")]
internal interface IShopOrder : IWorkflow<ShopOrder>
{
    ValueTask Pay(ShopPayment payment);

    ValueTask Deliver(ShopDelivery delivery);
}

internal sealed record ShopOrder(string Customer, string Sku, int Count);

internal sealed record ShopPayment(int Cents);

internal sealed record ShopDelivery(string SignedBy);

/// <summary>The jobs, schedules and workflow of the shop in the manual's screenshots. Delays stand for the calls to other systems.</summary>
internal static class ShopServices
{
    /// <summary>The upload of an invoice fails if the number of its order is a multiple of this number.</summary>
    internal const int RejectedInvoiceInterval = 60;

    internal static void AddTo(MeshBuilder mesh) => mesh
        .AddService<IShopMail, MailJobs>()
        .AddService<IShopInvoices, InvoiceJobs>(invoices => invoices.MessageAttempts = 3)
        .AddService<IShopWebhooks, WebhookJobs>()
        .AddWorkflow<IShopOrder, OrderWorkflow>()
        .AddLimit("carrier", limit => limit.Concurrency = 4)
        .AddSchedule<IShopInvoices>("exchange-rates", "*/2 * * * *", "UTC", invoices => invoices.UpdateExchangeRates())
        .AddSchedule<IShopMail>("digest", "0 19 * * *", "Europe/Berlin", mail => mail.SendDigest());

    internal sealed class MailJobs : IShopMail
    {
        public Task SendReceipt(int order) => Task.Delay(400);

        public Task AskForReview(int order) => Task.Delay(400);

        public Task SendDigest() => Task.Delay(400);
    }

    internal sealed class InvoiceJobs : IShopInvoices
    {
        public async Task Upload(int order, string customer, int cents)
        {
            await Task.Delay(2_500);
            if (order % RejectedInvoiceInterval == 0)
            {
                throw new HttpRequestException("The accounting system answered 422: the customer has no VAT number.");
            }
        }

        public Task UpdateExchangeRates() => Task.Delay(800);
    }

    internal sealed class WebhookJobs : IShopWebhooks
    {
        public Task Post(int order) => Task.Delay(100);
    }

    internal sealed class OrderWorkflow : IWorkflowDefinition<ShopOrder>
    {
        public async Task RunAsync(IWorkflowContext context, ShopOrder input, CancellationToken cancellationToken)
        {
            await context.StepAsync("reserve", step => Task.Delay(200, step.CancellationToken), cancellationToken);
            await context.ReceiveAsync<ShopPayment>("payment", TimeSpan.FromDays(3), cancellationToken);
            await context.StepAsync("ship", ShipAsync, new StepOptions { Limit = "carrier" }, cancellationToken);
            await context.ReceiveAsync<ShopDelivery>("delivery", TimeSpan.FromDays(14), cancellationToken);
        }

        private static async Task<string> ShipAsync(StepContext step)
        {
            await Task.Delay(2_000, step.CancellationToken);
            return "JD014600006281";
        }
    }
}
