using Mesh;
using Mesh.Workflows;

namespace StoredData.Depot;

[MeshService("order")]
[AllowHttpQueries]
public interface IOrder : IWorkflow<Order, Receipt>
{
    ValueTask Pay(Payment payment);
}

/// <summary>The child of the order that has the same key.</summary>
[MeshService("shipment")]
public interface IShipment : IWorkflow<Consignment, Parcel>
{
    ValueTask Sign(Signature signature);
}

[MeshService("subscription")]
public interface ISubscription : IWorkflow<Plan, Tally>
{
    ValueTask Collect(Pickup pickup);
}

[MeshService("stocktake")]
public interface IStocktake : IWorkflow<Stocktake>;

public sealed record Order(string Sku, int Count)
{
    /// <summary>How long the customer may change their mind before the payment is taken.</summary>
    public TimeSpan? CoolingOff { get; init; }

    public DateTimeOffset? NotBefore { get; init; }

    public TimeSpan? PayWithin { get; init; }

    /// <summary>The time by which the customer must sign for the parcel; null if no signature is needed.</summary>
    public DateTimeOffset? SignBy { get; init; }

    /// <summary>A discount in percent.</summary>
    public string? Voucher { get; init; }
}

public sealed record Payment(int Cents);

public sealed record Receipt(int Cents, bool IsInsured, Parcel Parcel);

public sealed record Consignment(DateTimeOffset? SignBy);

public sealed record Signature(string Name);

public sealed record Parcel(string LabelledAt, string CollectedAt, string? SignedBy);

public sealed record Plan(string Sku, int Weeks);

public sealed record Pickup(int Count);

public sealed record Tally(int Weeks, int Items);

public sealed record Stocktake(IReadOnlyList<string> Aisles, MeshRef<IChannel> ReportTo);
