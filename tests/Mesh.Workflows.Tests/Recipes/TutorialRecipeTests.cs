using System.Collections.Immutable;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

/// <summary>Runs the cart and the order of the tutorial.</summary>
[Fast]
public sealed class TutorialRecipeTests
{
    [Fact]
    public async Task Order_OnlyOneOfTwoIsPaidInTime_GivesOneVoucher()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddService<ICart, CartService>().AddWorkflow<IOrder, OrderWorkflow>());
        var (paid, unpaid) = (cluster.Get<IOrder>("1"), cluster.Get<IOrder>("2"));
        await paid.StartAsync(new("anna"));
        await unpaid.StartAsync(new("anna"));

        await cluster.RunFor(paid, TimeSpan.FromHours(71));
        await paid.Pay(new(500));

        Assert.Equal(WorkflowPhase.Completed, (await cluster.RunToEnd(paid)).Phase);
        Assert.Equal("unpaid", (await cluster.RunFor(unpaid, TimeSpan.FromHours(2))).Error?.Code);
        Assert.Equal(["1 voucher"], (await cluster.Get<ICart>("anna").Show()).Lines);
    }

    // recipe: docs/getting-started/tutorial.md
    [MeshService("cart")]
    public interface ICart
    {
        [ReadOnly]
        ValueTask<Cart> Show();

        ValueTask<Cart> Add(string sku, int count);
    }

    public sealed record Cart
    {
        public ImmutableList<string> Lines { get; init; } = [];
    }
    // end recipe

    // recipe: docs/getting-started/tutorial.md
    public sealed class CartService(IState<Cart> state) : ICart
    {
        public ValueTask<Cart> Show() => new(state.Value);

        public ValueTask<Cart> Add(string sku, int count)
        {
            if (count < 1)
            {
                throw MeshException.Refused("bad-count", $"The count must be at least 1, but is {count}.");
            }

            return new(state.Value = state.Value with { Lines = state.Value.Lines.Add($"{count} {sku}") });
        }
    }
    // end recipe

    // recipe: docs/getting-started/tutorial.md
    [MeshService("order")]
    public interface IOrder : IWorkflow<Order, Parcel>   // adds StartAsync, GetStatusAsync, CancelAsync and more
    {
        ValueTask Pay(Payment payment);                  // a signal to a running instance
    }

    public sealed record Order(string Customer);

    public sealed record Payment(int Cents);

    public sealed record Parcel(string TrackingNumber);

    public sealed class OrderWorkflow : IWorkflowDefinition<Order, Parcel>
    {
        public async Task<Parcel> RunAsync(IWorkflowContext context, Order order, CancellationToken cancellationToken)
        {
            _ = await context.ReceiveAsync<Payment>("payment", TimeSpan.FromDays(3), cancellationToken)
                ?? throw MeshException.Refused("unpaid", "No payment arrived within three days.");

            // A real step would call a carrier here. A step can run twice, so pass step.Id as an idempotency key.
            var parcel = await context.StepAsync("ship", step => new Parcel($"T-{step.Id}"), cancellationToken);

            await context.To<ICart>(order.Customer).CallAsync("voucher", cart => cart.Add("voucher", 1));
            return parcel;
        }
    }
    // end recipe
}
