using System.Collections.Immutable;
using Mesh.Tests.Support;
using Mesh.Upstreams;

namespace Mesh.FunctionalTests.Forwarding;

/// <summary>A node that reports that it is ready forwards to every upstream that its cluster knows.</summary>
public sealed class NewcomerTests
{
    private const int Upstreams = 300;

    [Fact]
    public async Task ANodeThatIsReadyKnowsWhatTheOthersKnow()
    {
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 2);
        await cluster.Nodes[0].Upstreams.ChangeAsync(
        [
            .. Enumerable.Range(0, Upstreams).Select(number => $"shop{number}").Select(name => new UpstreamChange(
                EntryKey.Settings(name), new SettingsEntry(name, ImmutableSortedDictionary<string, string>.Empty))),
        ]);
        await Eventually.Async(
            () => cluster.Nodes.Nodes.All(node => node.Upstreams.Table.ByName.Count == Upstreams), () => "not all know them", Patience);

        var newcomer = await cluster.Nodes.AddAsync("node3");
        await Eventually.Async(
            () => newcomer.State.Readiness.IsReady, () => string.Join(' ', newcomer.State.Readiness.Faults), Patience);

        Assert.Equal(Upstreams, newcomer.Upstreams.Table.ByName.Count);
    }
}
