using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Mesh;

namespace Ordering;

public interface ICarrier
{
    /// <summary>Ships the order. A repeated call with the same key returns the first parcel, and ships nothing.</summary>
    Task<Parcel> ShipAsync(Order order, string idempotencyKey, CancellationToken cancellationToken);
}

/// <summary>Simulates the slow and unreliable connection to a carrier.</summary>
public sealed partial class FakeCarrier(FakeDepot depot, TimeProvider clock, ILogger<FakeCarrier> logger) : ICarrier
{
    private static readonly TimeSpan ResponseTime = TimeSpan.FromSeconds(2);

    public async Task<Parcel> ShipAsync(Order order, string idempotencyKey, CancellationToken cancellationToken)
    {
        if (order.Address == "nowhere")
        {
            // Mesh does not retry a refusal.
            throw MeshException.Refused("undeliverable", "The carrier does not deliver to this address.");
        }

        var (parcel, isResponseLost) = depot.Ship(idempotencyKey);
        LogRequest(idempotencyKey, parcel.TrackingNumber);

        await Task.Delay(ResponseTime, clock, cancellationToken);
        return isResponseLost ? throw new HttpRequestException("The carrier did not respond.") : parcel;
    }

    [LoggerMessage(LogLevel.Information, "Shipping request {IdempotencyKey} has the parcel {TrackingNumber}.")]
    private partial void LogRequest(string idempotencyKey, string trackingNumber);
}

/// <summary>Simulates the carrier's own system, which ships one parcel for each idempotency key.</summary>
public sealed class FakeDepot
{
    private readonly ConcurrentDictionary<string, Parcel> _parcels = new();
    private int _requests;

    public IReadOnlyCollection<Parcel> Parcels => [.. _parcels.Values];

    /// <summary>Decides, by the number of a request, whether its response is lost after the parcel was shipped.</summary>
    public Func<int, bool> LosesResponse { get; set; } = request => request % 3 == 1;

    public (Parcel Parcel, bool IsResponseLost) Ship(string idempotencyKey) =>
        (_parcels.GetOrAdd(idempotencyKey, CreateParcel), LosesResponse(Interlocked.Increment(ref _requests)));

    // The number depends only on the key, because this fake loses its memory when the application restarts.
    private static Parcel CreateParcel(string idempotencyKey) =>
        new($"T-{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(idempotencyKey)), 0, 4)}");
}
