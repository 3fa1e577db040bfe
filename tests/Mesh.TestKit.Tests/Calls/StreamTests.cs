using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

[Fast]
public sealed class StreamTests
{
    private const int Items = 2_500; // three parts

    [MeshService("numbers")]
    internal interface INumbers
    {
        [ReadOnly]
        IAsyncEnumerable<int> UpTo(int count);
    }

    [Fact]
    public async Task AStreamStaysAtItsNodeWhenItsKeyGoesToAnother()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddService<INumbers, NumbersService>(),
            new() { Hocon = "mesh.service-defaults.slow-start = 0s" });
        var keys = Enumerable.Range(0, 20).Select(i => $"key-{i}").ToArray();
        var streams = keys.Select(key => cluster.Get<INumbers>(key).UpTo(Items).GetAsyncEnumerator()).ToArray();
        foreach (var stream in streams)
        {
            Assert.True(await stream.MoveNextAsync());
        }

        var added = await cluster.StartNode();

        Assert.Contains(keys, key => cluster.Nodes[0].State.Explain("numbers", key)!.Chosen == added.Name);
        foreach (var stream in streams)
        {
            List<int> read = [stream.Current];
            while (await stream.MoveNextAsync())
            {
                read.Add(stream.Current);
            }

            Assert.Equal(Enumerable.Range(0, Items), read);
        }
    }

    internal sealed class NumbersService : INumbers
    {
        public IAsyncEnumerable<int> UpTo(int count) => AsyncEnumerable.Range(0, count);
    }
}
