using System.Collections.Frozen;

namespace Shop;

public interface IPriceStore
{
    /// <summary>Returns the price of an article in cents, or null if the article is unknown.</summary>
    ValueTask<int?> LoadAsync(string sku, CancellationToken cancellation);
}

/// <summary>Simulates a database that takes half a second.</summary>
public sealed class SlowPriceStore : IPriceStore
{
    private static readonly FrozenDictionary<string, int> Cents =
        new Dictionary<string, int> { ["cup"] = 700, ["pot"] = 2_900, ["tea"] = 450 }.ToFrozenDictionary();

    public async ValueTask<int?> LoadAsync(string sku, CancellationToken cancellation)
    {
        await Task.Delay(500, cancellation);
        return Cents.TryGetValue(sku, out var cents) ? cents : null;
    }
}
