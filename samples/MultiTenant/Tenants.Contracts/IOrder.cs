using Mesh;

namespace Tenants;

/// <summary>The status and history of one order. The key is <c>TENANT/CUSTOMER/NUMBER</c>. Each order is a key, because queries find keys.</summary>
[MeshService("order")]
[AllowHttpQueries]
public interface IOrder
{
    [MeshInternal]
    ValueTask Open(Order order, DateTimeOffset placedAt);

    /// <summary>Changes the status, or refuses with <c>unknown-order</c> or <c>bad-status</c>.</summary>
    ValueTask SetStatus(OrderStatus status);

    /// <summary>Returns the latest changes, newest first.</summary>
    [ReadOnly]
    ValueTask<List<OrderChange>> History();
}

public enum OrderStatus
{
    Unpaid,
    Paid,
    Shipped,
}

/// <summary>The state of <see cref="IOrder"/>. It is part of the contract, because queries return it.</summary>
public sealed record OrderState
{
    public Order? Order { get; init; }

    [Indexed]
    public OrderStatus Status { get; init; }

    [Indexed]
    public DateTimeOffset PlacedAt { get; init; }
}

public sealed record OrderChange(OrderStatus Status, string ChangedBy, DateTimeOffset ChangedAt);
