using Microsoft.Extensions.Caching.Hybrid;

namespace Shop;

/// <summary>
/// Caches the prices of a slow store. All requests for an article go to the same silo. There, one request loads the price, and
/// concurrent requests wait for that result.
/// </summary>
public sealed class PriceGrain(IPriceStore store, HybridCache cache) : Grain, IPriceGrain
{
    private static readonly HybridCacheEntryOptions OneMinute = new() { Expiration = TimeSpan.FromMinutes(1) };

    public ValueTask<int?> Cents(CancellationToken cancellation)
    {
        var sku = this.GetPrimaryKeyString();
        return cache.GetOrCreateAsync(sku, token => store.LoadAsync(sku, token), OneMinute, cancellationToken: cancellation);
    }
}
