using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

public sealed class ReferenceTests(ITestOutputHelper output) : JournalTest(output)
{
    [MeshService("peer")]
    public interface IPeer
    {
        ValueTask<string> Describe();

        ValueTask<MeshRef<IPeer>> Link(MeshRef<IPeer> other);

        ValueTask<string> DescribeLinked();

        ValueTask AskToLinkBack();
    }

    [Fact]
    public async Task NamedImplementationsHaveTheirOwnKeysAndReferencesReachThem()
    {
        await StartAsync(nodes: 2, mesh => mesh
            .AddService<IPeer, StoredPeer>().AddService<IPeer, StoredPeer>("second").AddService<IPeer, FixedPeer>("fixed"));
        var (first, second) = (Cluster.Get<IPeer>("a"), Cluster.Get(new MeshRef<IPeer>("second", "a")));

        Assert.Equal(new MeshRef<IPeer>("a"), await first.Link(new("fixed", "x")));
        await second.Link(new("a"));
        await Cluster.KillOwnerOf<IPeer>("a");

        Assert.Equal(("fixed x", "stored peer/a"), (await first.DescribeLinked(), await second.DescribeLinked()));
        await second.AskToLinkBack();
        await Eventually.Async(async () => await first.DescribeLinked() == "stored second/a", () => "no message", TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void ASecondImplementationNeedsAName()
    {
        var error = Assert.Throws<ArgumentException>(() => new MeshBuilder().AddService<IPeer, StoredPeer>().AddService<IPeer, FixedPeer>());

        Assert.Contains("AddService<TContract, TService>(\"name\")", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Peer", "a")]
    [InlineData("peer", "")]
    public void AnInvalidReferenceCannotBeCreated(string service, string key) => Assert.Throws<ArgumentException>(() => new MeshRef<IPeer>(service, key));

    private sealed record Link
    {
        public MeshRef<IPeer>? Other { get; init; }
    }

    private sealed class StoredPeer(IState<Link> state, MeshRef<IPeer> self, IMesh mesh, IMessages messages) : IPeer
    {
        public ValueTask<string> Describe() => new($"stored {self}");

        public ValueTask<MeshRef<IPeer>> Link(MeshRef<IPeer> other)
        {
            state.Value = new() { Other = other };
            return new(self);
        }

        public ValueTask<string> DescribeLinked() => mesh.Get(state.Value.Other!).Describe();

        public ValueTask AskToLinkBack()
        {
            messages.To(state.Value.Other!).Send(other => other.Link(self));
            return default;
        }
    }

    private sealed class FixedPeer(MeshRef<IPeer> self) : IPeer
    {
        public ValueTask<string> Describe() => new($"fixed {self.Key}");

        public ValueTask<MeshRef<IPeer>> Link(MeshRef<IPeer> other) => new(self);

        public ValueTask<string> DescribeLinked() => Describe();

        public ValueTask AskToLinkBack() => default;
    }
}
