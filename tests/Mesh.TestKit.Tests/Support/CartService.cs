namespace Mesh.TestKit.Tests;

public sealed class CartService(IState<Cart> state, IMesh mesh) : ICart
{
    public ValueTask<Cart> Show() => new(state.Value);

    public async ValueTask<Cart> Add(string sku, int count)
    {
        var price = await mesh.Get<IPrices>(sku).Total(count);
        return state.Value = state.Value with { Lines = state.Value.Lines.Add($"{count} {sku}: {price}") };
    }
}
