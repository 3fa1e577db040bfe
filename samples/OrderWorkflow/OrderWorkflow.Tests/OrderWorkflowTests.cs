using Mesh;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ordering.Tests;

public sealed class OrderWorkflowTests : IAsyncLifetime
{
    private const int InitialStock = 10;

    private static readonly Order Tea = new("tea", 2, "Berlin");
    private static readonly Payment Paid = new("p-1", 500);

    // All nodes share these fakes, so they survive a killed node, as real systems do.
    private readonly FakePaymentProvider _payments = new(NullLogger<FakePaymentProvider>.Instance);
    private readonly FakeDepot _depot = new() { LosesResponse = _ => false };
    private MeshTestCluster _cluster = null!;

    private IOrder Order => _cluster.Get<IOrder>("42");

    private IStock Stock => _cluster.Get<IStock>("tea");

    public async Task InitializeAsync()
    {
        _cluster = await MeshTestCluster.StartAsync(
            nodes: 3,
            new FakeTimeProvider(),
            mesh => mesh.AddService<IStock, StockService>().AddWorkflow<IOrder, OrderWorkflow>(),
            new()
            {
                // The container creates the carrier, because RunToEnd sees only the delays that use a node's TimeProvider.
                Services = services => services.AddSingleton(_depot).AddSingleton<ICarrier, FakeCarrier>().AddSingleton<IPaymentProvider>(_payments),
            });
        await Stock.Add(InitialStock);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Order_NodeCrashesBeforeThePayment_IsShipped()
    {
        await Order.StartAsync(Tea);
        await _cluster.RunFor(Order, TimeSpan.FromDays(2));

        await _cluster.KillOwnerOf<IOrder>("42");
        await Order.Pay(Paid);

        await AssertShippedOnceAsync();
    }

    [Fact]
    public async Task Order_NodeCrashesWhileShipping_IsShippedOnce()
    {
        await Order.StartAsync(Tea);
        await Order.Pay(Paid);
        await _cluster.RunFor(Order, TimeSpan.FromSeconds(1));
        Assert.Single(_depot.Parcels); // the carrier has shipped the parcel, but has not responded yet

        await _cluster.KillOwnerOf<IOrder>("42");

        await AssertShippedOnceAsync();
    }

    [Fact]
    public async Task Order_CarrierLosesTwoResponses_IsShippedOnce()
    {
        _depot.LosesResponse = request => request <= 2;

        await Order.StartAsync(Tea);
        await Order.Pay(Paid);

        await AssertShippedOnceAsync();
    }

    [Fact]
    public async Task Order_NotPaid_ReleasesTheStockAfterACrash()
    {
        await Order.StartAsync(Tea);
        await _cluster.RunFor(Order, TimeSpan.FromDays(1));

        await _cluster.KillOwnerOf<IOrder>("42");

        Assert.Equal("unpaid", (await _cluster.RunToEnd(Order)).Error?.Code);
        await AssertCompensatedAsync();
    }

    [Fact]
    public async Task Order_Cancelled_ReleasesTheStock()
    {
        await Order.StartAsync(Tea);
        await _cluster.RunFor(Order, TimeSpan.FromDays(1));

        await Order.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await _cluster.RunToEnd(Order)).Phase);
        await AssertCompensatedAsync();
    }

    [Fact]
    public async Task Order_PaidAfterTheTimeout_IsRefunded()
    {
        await Order.StartAsync(Tea);
        await _cluster.RunFor(Order, TimeSpan.FromDays(3) + TimeSpan.FromMinutes(1));
        Assert.Equal(InitialStock, await Stock.Available());

        await Order.Pay(Paid);

        Assert.Equal("unpaid", (await _cluster.RunToEnd(Order)).Error?.Code);
        await AssertCompensatedAsync(Paid);
    }

    [Fact]
    public async Task Order_Undeliverable_IsRefunded()
    {
        await Order.StartAsync(Tea with { Address = "nowhere" });
        await Order.Pay(Paid);

        Assert.Equal("undeliverable", (await _cluster.RunToEnd(Order)).Error?.Code);
        await AssertCompensatedAsync(Paid);
    }

    [Fact]
    public async Task Order_OutOfStock_ReleasesNothing()
    {
        await Order.StartAsync(Tea with { Count = InitialStock + 1 });

        Assert.Equal("out-of-stock", (await _cluster.RunToEnd(Order)).Error?.Code);
        await AssertCompensatedAsync();
    }

    private async Task AssertShippedOnceAsync()
    {
        var status = await _cluster.RunToEnd(Order);

        Assert.Equal(Assert.Single(_depot.Parcels), status.Result);
        Assert.Equal(InitialStock - Tea.Count, await Stock.Available());
        Assert.Empty(_payments.Refunds);
    }

    private async Task AssertCompensatedAsync(params Payment[] refunds)
    {
        Assert.Equal(InitialStock, await Stock.Available());
        Assert.Equal(refunds, _payments.Refunds);
        Assert.Empty(_depot.Parcels);
    }
}
