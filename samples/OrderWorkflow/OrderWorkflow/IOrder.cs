using Mesh;
using Mesh.Workflows;

namespace Ordering;

/// <summary>The contract of the workflow. The key is the order number.</summary>
[MeshService("order")]
public interface IOrder : IWorkflow<Order, Parcel>
{
    /// <summary>Reports that the customer has paid. Mesh stores this signal until the workflow receives it.</summary>
    ValueTask Pay(Payment payment);
}

public sealed record Order(string Sku, int Count, string Address);

/// <summary>A payment that the payment provider has already collected.</summary>
public sealed record Payment(string Id, int Cents);

public sealed record Parcel(string TrackingNumber);
