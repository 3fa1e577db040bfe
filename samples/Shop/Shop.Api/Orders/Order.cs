using System.Text.Json.Serialization;

namespace Shop.Orders;

[JsonConverter(typeof(JsonStringEnumConverter<OrderStatus>))]
public enum OrderStatus
{
    Placed,
    AwaitingPayment,
    Paid,
    OutOfStock,
    Expired,
}

/// <summary>A row of the order list. Only <see cref="OrderService"/> writes it.</summary>
public sealed class Order
{
    public required string Id { get; init; }

    public required string Buyer { get; init; }

    public required string Sku { get; init; }

    public int Count { get; init; }

    public decimal Total { get; init; }

    public DateTimeOffset PlacedAt { get; init; }

    public OrderStatus Status { get; set; }

    public decimal AmountPaid { get; set; }
}
