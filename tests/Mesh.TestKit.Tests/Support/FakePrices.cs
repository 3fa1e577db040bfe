namespace Mesh.TestKit.Tests;

internal sealed class FakePrices : IPrices, IDisposable
{
    public int Cents { get; set; }

    public bool IsDisposed { get; private set; }

    public ValueTask<int> Total(int count) => new(count * Cents);

    public void Dispose() => IsDisposed = true;
}
