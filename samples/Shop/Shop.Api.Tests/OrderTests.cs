using System.Net;
using Mesh;
using Mesh.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Shop.Catalog;
using Shop.Orders;
using Xunit.Abstractions;

namespace Shop.Tests;

/// <summary>All tests share one factory, and use the same product, order, idempotency key and message ID.</summary>
[TestCaseOrderer("Shop.Tests.RandomOrder", "Shop.Api.Tests")]
public sealed class OrderTests(ShopFactory shop, ITestOutputHelper output) : IClassFixture<ShopFactory>, IAsyncLifetime
{
    private readonly HttpClient _client = shop.CreateClient();

    public Task InitializeAsync() => shop.ResetAsync();

    public Task DisposeAsync()
    {
        output.WriteLine($"SHOP_TEST_SEED={RandomOrder.Seed}");
        return Task.CompletedTask;
    }

    [PostgresFact]
    public async Task ChangePrice_NewPrice_PublishesOneEvent()
    {
        await _client.PutAsync("/products/tea/price?price=5", content: null);
        await shop.Services.WaitForMeshIdleAsync();

        Assert.Equal([new PriceChanged("tea", 5m)], shop.Broker.Events);
    }

    [PostgresFact]
    public async Task Place_InStock_ReservesTheItems()
    {
        await PlaceAsync(count: 2);
        await shop.Services.WaitForMeshIdleAsync();

        await AssertOrderAsync(OrderStatus.AwaitingPayment, available: 8);
    }

    [PostgresFact]
    public async Task Place_OutOfStock_ReservesNothing()
    {
        await PlaceAsync(count: 11);
        await shop.Services.WaitForMeshIdleAsync();

        await AssertOrderAsync(OrderStatus.OutOfStock, available: 10);
    }

    // This test ends while its order is still running. The next reset cancels that work.
    [PostgresFact]
    public async Task List_JustPlaced_ContainsTheOrder()
    {
        await PlaceAsync(count: 3);

        var orders = await _client.GetFromJsonAsync<Order[]>("/orders?buyer=anna");

        Assert.Equal(3, Assert.Single(orders!).Count);
    }

    [PostgresFact]
    public async Task Payment_WholeAmount_CompletesTheOrder()
    {
        await PlaceAsync(count: 2);

        await shop.Broker.DeliverAsync("payment-1", new("1", 9m));
        await shop.Services.WaitForMeshIdleAsync();

        await AssertOrderAsync(OrderStatus.Paid, available: 8, paid: 9m);
    }

    [PostgresFact]
    public async Task Payment_DeliveredTwice_CountsOnce()
    {
        await PlaceAsync(count: 2);

        await shop.Broker.DeliverAsync("payment-1", new("1", 5m));
        await shop.Broker.DeliverAsync("payment-1", new("1", 5m));
        await shop.Services.WaitForMeshIdleAsync();

        await AssertOrderAsync(OrderStatus.AwaitingPayment, available: 8, paid: 5m);
    }

    [PostgresFact]
    public async Task Payment_IdOfAnotherSend_IsRejected()
    {
        await PlaceAsync(count: 2);
        await shop.Services.GetRequiredService<IMesh>().SendAsync(
            messages => messages.To<IOrder>("1").Send(order => order.CancelAsync()), new() { MessageId = "payments/payment-1" });

        Assert.False(await shop.Broker.TryDeliverAsync("payment-1", new("1", 5m)));
    }

    [PostgresFact]
    public async Task Withdraw_Unpaid_ReleasesTheItems()
    {
        await PlaceAsync(count: 4);

        await _client.PostAsync("/orders/1/withdrawal", content: null);
        await shop.Services.WaitForMeshIdleAsync();

        await AssertOrderAsync(OrderStatus.Withdrawn, available: 10);
    }

    [PostgresFact]
    public async Task Place_IdTooLongForItsEvents_IsRefused()
    {
        using var response = await _client.PutAsJsonAsync($"/orders/{new string('x', 1_000)}", new NewOrder("anna", "tea", 1));

        Assert.Equal(HttpStatusCode.UnprocessableEntity, response.StatusCode);
    }

    private async Task PlaceAsync(int count)
    {
        using var delivery = new HttpRequestMessage(HttpMethod.Post, "/products/tea/stock?change=10");
        delivery.Headers.Add("Idempotency-Key", "delivery-1");
        (await _client.SendAsync(delivery)).EnsureSuccessStatusCode();
        (await _client.PutAsJsonAsync("/orders/1", new NewOrder("anna", "tea", count))).EnsureSuccessStatusCode();
    }

    /// <summary>Checks the workflow, the broker, the stock's state and the stock's ledger.</summary>
    private async Task AssertOrderAsync(OrderStatus status, int available, decimal paid = 0)
    {
        var order = await _client.GetFromJsonAsync<Order>("/orders/1");
        Assert.Equal((status, paid), (order!.Status, order.AmountPaid));
        Assert.Equal(status, shop.Broker.Events.OfType<OrderChanged>().Last().Status);
        Assert.Equal(available, (await _client.GetFromJsonAsync<Stock>("/products/tea/stock"))!.Available);

        await using var scope = shop.Services.CreateAsyncScope();
        Assert.Equal(available, await scope.ServiceProvider.GetRequiredService<ShopDb>().StockMovements.SumAsync(row => row.Change));
    }
}
