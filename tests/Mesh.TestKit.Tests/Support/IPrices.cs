namespace Mesh.TestKit.Tests;

[MeshService("prices")]
public interface IPrices
{
    [ReadOnly]
    ValueTask<int> Total(int count);
}
