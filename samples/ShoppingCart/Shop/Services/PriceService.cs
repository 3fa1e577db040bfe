using Mesh;
using Microsoft.Extensions.Caching.Hybrid;

namespace Shop;

/// <summary>
/// Caches the prices of a slow store. All requests for an article go to the same node. There, one request loads the price, and
/// concurrent requests wait for that result.
/// </summary>
public sealed class PriceService(MeshKey sku, IPriceStore store, HybridCache cache) : IPrices
{
    private static readonly HybridCacheEntryOptions OneMinute = new() { Expiration = TimeSpan.FromMinutes(1) };

    public ValueTask<int?> Cents(CancellationToken cancellation) =>
        cache.GetOrCreateAsync(sku.Value, token => store.LoadAsync(sku.Value, token), OneMinute, cancellationToken: cancellation);
}
