using System.Net;
using Shop.Drills.Support;
using Shop.Orders;
using Xunit.Abstractions;

namespace Shop.Drills;

/// <summary>Tests the recipes of <c>docs/guides/brokers.md</c>. The tests of one broker share a deployment.</summary>
public abstract class BrokerTests<TServer>(BrokerFixture<TServer> fixture, ITestOutputHelper output) : IClassFixture<BrokerFixture<TServer>>
    where TServer : BrokerServer, new()
{
    protected ShopDeployment Shop => fixture.Shop;

    [Fact]
    public async Task Payment_DeliveredAgainAfterAllNodesRestart_TakesEffectOnce()
    {
        await Shop.PlaceOrderAsync("redelivered", new("anna", "tea", 10));
        await WaitUntilDrainedAsync();

        Shop.Proxy.LosesAcknowledgments = true;
        await Shop.Broker.PayAsync("first", "redelivered", 1);
        await Wait.UntilAsync("the acknowledgment is lost", () => Task.FromResult(Shop.Proxy.HasLostAcknowledgment));
        await WaitForAmountAsync("redelivered", 1);

        await Shop.KillReplicasAsync();
        await Wait.UntilAsync("the broker holds the payment again", async () => await Shop.Broker.CountPendingPaymentsAsync() == 1);
        Shop.Proxy.LosesAcknowledgments = false;

        // With one consumer, the second payment is stored after the duplicate, and so proves that the duplicate has been handled.
        await Shop.Replicas[0].StartAsync();
        await WaitUntilDrainedAsync();
        await Shop.Broker.PayAsync("second", "redelivered", 10);

        Assert.Equal(11, await WaitForAmountAsync("redelivered", 11));
    }

    [Fact]
    public async Task Events_OutageOutlastsTenAttempts_ArriveInOrder()
    {
        await Shop.AddStockAsync("mug", 1);
        await Wait.UntilAsync("the first event arrives", async () => (await ReadMugStockAsync()).Count == 1);

        // One event joins the mailbox after each failure, so that events of all ages wait when the broker returns.
        await Shop.Broker.KillAsync();
        for (var failures = 1; failures <= 11; failures++)
        {
            await Shop.AddStockAsync("mug", 1);
            await Shop.WaitUntilAsync(
                $"an event has failed {failures} times",
                $"exists (select from mesh_message where service = 'event-forwarder' and key = 'mug' and failures >= {failures})");
        }

        await Shop.StartBrokerAsync();
        for (var i = 0; i < 8; i++)
        {
            await Shop.AddStockAsync("mug", 1);
        }

        await Shop.WaitUntilAsync("all mailboxes are empty", "not exists (select from mesh_message)");
        var available = await ReadMugStockAsync();
        output.WriteLine($"After 11 failed attempts, the events arrived as {string.Join(' ', available)}.");
        Assert.Equal(Enumerable.Range(1, 20), available);

        // The consumer has reconnected too.
        await Shop.PlaceOrderAsync("after-outage", new("anna", "tea", 10));
        await Shop.Broker.PayAsync("after-outage", "after-outage", 1);
        Assert.Equal(1, await WaitForAmountAsync("after-outage", 1));
    }

    [Fact]
    public async Task Payment_Invalid_IsRejectedAndBlocksNothing()
    {
        await Shop.PlaceOrderAsync("valid", new("anna", "tea", 10));

        await Shop.Broker.PublishPaymentAsync("not-json", "{"u8.ToArray());
        await Shop.Broker.PublishPaymentAsync(messageId: null, """{"orderId":"valid","amount":1}"""u8.ToArray());
        await Shop.Broker.PayAsync("negative", "valid", -1);
        await Shop.Broker.PayAsync("long-key", new string('x', 5000), 1);
        await Shop.Broker.PayAsync("valid", "valid", 10);

        await WaitUntilRejectedAsync(4);
        Assert.Equal(10, await WaitForAmountAsync("valid", 10));
    }

    protected abstract Task WaitUntilRejectedAsync(int count);

    protected Task WaitUntilDrainedAsync() =>
        Wait.UntilAsync("the broker has delivered all payments", async () => await Shop.Broker.CountPendingPaymentsAsync() == 0);

    /// <summary>Waits until at least the amount is paid and the order's mailbox is empty, and returns what is paid.</summary>
    protected async Task<decimal> WaitForAmountAsync(string orderId, int amount)
    {
        await Shop.WaitUntilAsync($"{amount} is paid", $"""
            exists (select from {ShopDeployment.Orders} where id = '{orderId}' and paid >= {amount})
            and not exists (select from mesh_message where service = 'order' and key = '{orderId}')
            """);
        return (await Shop.GetOrderAsync(orderId)).AmountPaid;
    }

    private async Task<List<int>> ReadMugStockAsync() =>
    [
        .. from change in (await Shop.Broker.ReadEventsAsync()).OfType<StockChanged>() where change.Sku == "mug" select change.Available,
    ];
}

public sealed class RabbitMqTests(BrokerFixture<RabbitMqServer> fixture, ITestOutputHelper output)
    : BrokerTests<RabbitMqServer>(fixture, output)
{
    [Theory]
    [InlineData("anna", "tea", 0, "bad-order")]
    [InlineData(null, "tea", 1, "bad-order")]
    [InlineData("anna", null, 1, "unknown-product")]
    [InlineData("anna", "coffee", 1, "unknown-product")]
    public async Task Order_Invalid_IsRefusedAndNotStored(string? buyer, string? sku, int count, string code)
    {
        var id = $"invalid-{buyer}-{sku}-{count}";

        var response = await Shop.SendAsync(HttpMethod.Put, $"/orders/{id}", new { buyer, sku, count });

        await AssertRefusedAsync(code, response);
        Assert.Equal(HttpStatusCode.NotFound, (await Shop.SendAsync(HttpMethod.Get, $"/orders/{id}")).StatusCode);
    }

    [Fact]
    public async Task Order_OutOfStock_HasNoStockMovement()
    {
        await Shop.PlaceOrderAsync("too-many", new("anna", "tea", 10));

        await Shop.WaitUntilAsync(
            "the order is out of stock", $"exists (select from {ShopDeployment.Orders} where id = 'too-many' and status = 'OutOfStock')");
        Assert.Empty(await Shop.ReadMovementsAsync("too-many"));
    }

    [Fact]
    public async Task Orders_OneOfThemRepeated_AreListedOnceWithTheNewestFirst()
    {
        await Shop.PlaceOrderAsync("older", new("ben", "tea", 10));
        await Shop.PlaceOrderAsync("of-another-buyer", new("anna", "tea", 10));
        await Shop.PlaceOrderAsync("newer", new("ben", "tea", 10));

        await Shop.PlaceOrderAsync("older", new("ben", "tea", 10));
        await AssertRefusedAsync("already-started", await Shop.SendAsync(HttpMethod.Put, "/orders/older", new NewOrder("ben", "tea", 11)));

        Assert.Equal(["newer", "older"], (await Shop.GetAsync<List<Order>>("/orders?buyer=ben")).Select(order => order.Id));
    }

    [Fact]
    public async Task Withdrawal_BeforeThePayment_ReleasesTheItemsAndRecordsALatePayment()
    {
        await Shop.AddStockAsync("tea", 2);
        await Shop.PlaceOrderAsync("withdrawn", new("anna", "tea", 2));

        var withdrawn = await Shop.WithdrawAsync("withdrawn");

        Assert.Equal((OrderStatus.Withdrawn, 9m), (withdrawn.Status, withdrawn.Total));
        Assert.Equal(withdrawn, await Shop.WithdrawAsync("withdrawn"));
        await Shop.Broker.PayAsync("withdrawn", "withdrawn", 9);
        await WaitForAmountAsync("withdrawn", 9);
        Assert.Equal(withdrawn with { AmountPaid = 9 }, await Shop.GetOrderAsync("withdrawn"));
        await Shop.WaitUntilAsync("the stock's mailbox is empty", "not exists (select from mesh_message where service = 'stock')");
        Assert.Equal([-2, 2], await Shop.ReadMovementsAsync("withdrawn"));
    }

    [Fact]
    public async Task Withdrawal_AfterThePayment_IsRefused()
    {
        await Shop.AddStockAsync("tea", 2);
        await Shop.PlaceOrderAsync("paid", new("anna", "tea", 2));
        await Shop.Broker.PayAsync("paid", "paid", 9);
        await WaitForAmountAsync("paid", 9);

        await AssertRefusedAsync("not-withdrawable", await Shop.SendAsync(HttpMethod.Post, "/orders/paid/withdrawal"));

        Assert.Equal(OrderStatus.Paid, (await Shop.GetOrderAsync("paid")).Status);
        Assert.Equal([-2], await Shop.ReadMovementsAsync("paid"));
    }

    protected override Task WaitUntilRejectedAsync(int count) =>
        Wait.UntilAsync("the messages are dead letters", async () => await ((RabbitMqServer)Shop.Broker).CountAsync("rejected") == count);

    private static async Task AssertRefusedAsync(string code, HttpResponseMessage response) =>
        Assert.Contains($"\"code\":\"{code}\"", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
}

public sealed class NatsTests(BrokerFixture<NatsServer> fixture, ITestOutputHelper output) : BrokerTests<NatsServer>(fixture, output)
{
    protected override Task WaitUntilRejectedAsync(int count) => WaitUntilDrainedAsync();
}

public sealed class BrokerFixture<TServer> : IAsyncLifetime
    where TServer : BrokerServer, new()
{
    // The short form compresses the time of ten attempts. The long form keeps the sample's settings.
    private static readonly Dictionary<string, string> Settings = Drill.IsLong ? [] : new()
    {
        ["Mesh:Services:event-forwarder:MaxRetryDelay"] = "1s",
        ["Mesh:Services:event-forwarder:BackgroundTimeout"] = "1s",
    };

    public ShopDeployment Shop { get; } = new(typeof(TServer).Name, new TServer(), Settings);

    public Task InitializeAsync() => Shop.StartAsync();

    public async Task DisposeAsync() => await Shop.DisposeAsync();
}
