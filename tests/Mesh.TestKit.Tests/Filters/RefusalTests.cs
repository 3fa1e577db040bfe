using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

public sealed class RefusalTests(ITestOutputHelper output) : JournalTest(output)
{
    [MeshService("relay")]
    public interface IRelay
    {
        [ForwardRefusals]
        ValueTask Forward(int hops);

        ValueTask Swallow();
    }

    [Fact]
    public async Task ARefusalKeepsItsCodeAndDetailsThroughTwoHopsAndInItsStoredReply()
    {
        await StartAsync(nodes: 2, mesh => mesh.AddService<IRelay, RelayService>());
        var relay = Cluster.Get<IRelay>("2", new() { RequestId = "once" });

        var first = await Assert.ThrowsAsync<MeshException>(() => relay.Forward(hops: 2).AsTask());
        await Cluster.KillOwnerOf<IRelay>("2");
        var repeated = await Assert.ThrowsAsync<MeshException>(() => relay.Forward(hops: 2).AsTask());

        Assert.Equal(("out-of-stock", "Only 3 are left.", Outcome.Refused), (first.Code, first.Message, first.Outcome));
        Assert.Equal(3, first.Details!.Value.GetProperty("left").GetInt32());
        Assert.Equal((first.Message, first.GetDetails<Stock>()), (repeated.Message, repeated.GetDetails<Stock>()));
    }

    [Fact]
    public async Task WithoutTheAttributeANestedRefusalIsAFailure()
    {
        await StartAsync(nodes: 1, mesh => mesh.AddService<IRelay, RelayService>());

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cluster.Get<IRelay>("1").Swallow().AsTask());

        Assert.Equal((Outcome.HandlerFailed, null), (failure.Outcome, failure.Details));
    }

    /// <summary>The id differs each time the service refuses.</summary>
    private sealed record Stock(int Left, Guid Id);

    private sealed class RelayService(IState<Journal> state, IMesh mesh) : IRelay
    {
        public ValueTask Forward(int hops) => hops > state.Value.Lines.Count
            ? mesh.Get<IRelay>($"{hops - 1}").Forward(hops - 1)
            : throw MeshException.Refused("out-of-stock", "Only 3 are left.", new Stock(3, Guid.NewGuid()));

        public ValueTask Swallow() => mesh.Get<IRelay>("0").Forward(hops: 0);
    }
}
