using System.Diagnostics;

namespace Mesh.Browser.Samples;

/// <summary>Places, pays and receives orders in the shop of <see cref="ShopServices"/>.</summary>
internal sealed class ShopCustomers(IMesh mesh)
{
    private const int FirstOrder = 70 * ShopServices.RejectedInvoiceInterval;
    private const int CentsPerItem = 1_250;
    private const int CanceledReviewInterval = 5;

    // An order is paid, and later delivered, when so many further orders have been placed.
    private const int PaymentLag = 4;
    private const int DeliveryLag = 60;

    private static readonly string[] Customers = ["anna", "ben", "chiara", "david", "emma", "farid", "grace"];
    private static readonly string[] Products = ["green-tea", "teapot", "espresso-beans"];

    private int _nextOrder = FirstOrder;

    /// <summary>The ID of a job that fails.</summary>
    internal static string FailedJobId => GetInvoiceId(FirstOrder);

    /// <summary>The key of a recent order that has been shipped, and waits for its delivery.</summary>
    internal string ShippedOrder => $"{_nextOrder - (3 * PaymentLag)}";

    /// <summary>Places between about 25 and 70 orders per minute.</summary>
    internal async Task OrderAsync(TimeSpan duration)
    {
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < duration)
        {
            await PlaceNextOrderAsync();
            var minutes = watch.Elapsed.TotalMinutes;
            var ordersPerMinute = 48 + (16 * Math.Sin(minutes / 4)) + (7 * Math.Sin(minutes * 1.7));
            await Task.Delay(TimeSpan.FromMinutes(1 / ordersPerMinute));
        }
    }

    private static string GetInvoiceId(int order) => $"invoice/{order}";

    private static ShopOrder GetOrder(int number) => new(Customers[number % Customers.Length], Products[number % Products.Length], 1 + (number % 4));

    private async Task PlaceNextOrderAsync()
    {
        var number = _nextOrder++;
        var order = GetOrder(number);
        await mesh.Get<IShopOrder>($"{number}").StartAsync(order);
        await mesh.SendAsync(messages =>
        {
            messages.Enqueue<IShopMail>(mail => mail.SendReceipt(number));
            messages.Enqueue<IShopWebhooks>(webhooks => webhooks.Post(number));
            messages.Job<IShopInvoices>(GetInvoiceId(number)).Enqueue(invoices => invoices.Upload(number, order.Customer, order.Count * CentsPerItem));
            messages.Job<IShopMail>($"review/{number}").EnqueueAfter(TimeSpan.FromDays(7), mail => mail.AskForReview(number));
        });

        var paid = number - PaymentLag;
        if (paid >= FirstOrder)
        {
            await mesh.Get<IShopOrder>($"{paid}").Pay(new(GetOrder(paid).Count * CentsPerItem));
            if (paid % CanceledReviewInterval == 0)
            {
                await mesh.CancelJobAsync<IShopMail>($"review/{paid}");
            }
        }

        var delivered = number - DeliveryLag;
        if (delivered >= FirstOrder)
        {
            await mesh.Get<IShopOrder>($"{delivered}").Deliver(new(GetOrder(delivered).Customer));
        }
    }
}
