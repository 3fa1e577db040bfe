using Mesh;
using Xunit;
using Xunit.Abstractions;

namespace Template._1.Tests;

public sealed class CounterTests(ITestOutputHelper output)
{
    [Fact]
    public async Task TheCountGrows()
    {
        var state = new FakeState<CounterState>();
        var counter = new CounterService(state);

        Assert.Equal(2, await counter.Add(2, default));
        Assert.Equal(5, await counter.Add(3, default));
        await Assert.ThrowsAsync<MeshException>(() => counter.Add(0, default).AsTask());

        Assert.Equal(5, state.Value.Count);
    }

    [Fact]
    public async Task EachKeyHasACountOfItsOwn()
    {
        await using var cluster = await TestCluster.StartAsync(output.WriteLine);

        await cluster.Get<ICounter>("anna").Add(2);
        await cluster.Get<ICounter>("bob").Add(5);

        Assert.Equal(3, await cluster.Get<ICounter>("anna").Add(1));
    }

    [Fact]
    public async Task WhenANodeCrashesAnotherGoesOnCounting()
    {
        await using var cluster = await TestCluster.StartAsync(output.WriteLine);
        await cluster.Get<ICounter>("anna").Add(2);

        await cluster.KillOwnerOf<ICounter>("anna");

        Assert.Equal(3, await cluster.Get<ICounter>("anna").Add(1));
    }
}
