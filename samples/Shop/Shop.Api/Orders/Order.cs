using System.Text.Json.Serialization;
using Mesh;
using Mesh.Workflows;

namespace Shop.Orders;

/// <summary>One order. The key is the order ID.</summary>
[MeshService("order"), MeshInternal]
public interface IOrder : IWorkflow<NewOrder>, IWorkflowView<Order>
{
    /// <summary>A signal. The workflow adds the amount to the order.</summary>
    ValueTask AddPayment(PaymentReceived payment);

    /// <summary>A request. The workflow returns the withdrawn order, or refuses with <c>not-withdrawable</c>.</summary>
    ValueTask<Order> Withdraw(Withdrawal withdrawal);
}

public sealed record NewOrder(string Buyer, string Sku, int Count);

public sealed record PaymentReceived(decimal Amount);

public sealed record Withdrawal;

[JsonConverter(typeof(JsonStringEnumConverter<OrderStatus>))]
public enum OrderStatus
{
    Placed,
    AwaitingPayment,
    Paid,
    OutOfStock,
    Expired,
    Withdrawn,
}

/// <summary>The view of an order, which callers read and query.</summary>
public sealed record Order(string Id, [property: Indexed] string Buyer, string Sku, int Count, [property: Indexed] DateTimeOffset PlacedAt)
{
    /// <summary>Null while the status is <see cref="OrderStatus.Placed"/>.</summary>
    public decimal? Total { get; init; }

    public OrderStatus Status { get; init; }

    public decimal AmountPaid { get; init; }
}
