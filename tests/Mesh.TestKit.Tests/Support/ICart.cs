namespace Mesh.TestKit.Tests;

[MeshService("cart")]
public interface ICart
{
    [ReadOnly]
    ValueTask<Cart> Show();

    ValueTask<Cart> Add(string sku, int count);
}
