namespace Shop;

/// <summary>Keeps a cart for each customer. The changes to one cart run one at a time. Different carts run in parallel.</summary>
[CollectionAgeLimit(Days = 1)]
public sealed class CartGrain : Grain, ICartGrain
{
    private Cart _cart = new();

    public ValueTask<Cart> Show(CancellationToken cancellation) => new(_cart);

    public async ValueTask<Cart> Add(string sku, int count, CancellationToken cancellation)
    {
        if (count < 1)
        {
            throw new ShopException("bad-count", $"The count is {count}. It must be at least 1.");
        }

        var cents = await GrainFactory.GetGrain<IPriceGrain>(sku).Cents(cancellation)
            ?? throw new ShopException("unknown-article", $"The article '{sku}' is unknown.");
        var before = _cart.Lines.TryGetValue(sku, out var line) ? line.Count : 0;
        return _cart = new Cart { Lines = _cart.Lines.SetItem(sku, new CartLine(before + count, cents)) };
    }

    public ValueTask<Cart> CheckOut(CancellationToken cancellation)
    {
        var cart = _cart;
        _cart = new Cart();
        return new(cart);
    }
}
