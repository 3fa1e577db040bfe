using Akka.Actor;
using Mesh.Administration;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>The warnings that the dashboard and <c>pbm</c> share, in states that last only seconds on a real clock.</summary>
public sealed class OperatorWarningTests(ITestOutputHelper output)
{
    private readonly TestServices _test = new(output);

    [Fact]
    public async Task Explain_OwnerWasRemovedBeforeItsLeaseHasEnded_SaysThatItsKeysWait()
    {
        await using var cluster = await _test.StartAsync(3, "mesh.requests.max-deadline = 5m");
        var (first, last) = (cluster.Nodes[0], cluster.Nodes[2]);
        var (lost, kept, state) = (FindKey(last), FindKey(first), (MeshState)first.State);
        var address = last.State.View.Self!.Address;

        last.Kill();
        Akka.Cluster.Cluster.Get(first.Services.GetRequiredService<ActorSystem>()).Down(address);
        await PassUntilAsync(cluster, () => !state.View.Members.Any(member => member.Name == last.Name));
        var options = new RequestOptions { Deadline = TimeSpan.FromMinutes(5) }; // real time counts toward the deadline
        var request = first.Client.SendAsync("counter", lost, default, options, CancellationToken.None).AsTask();
        await cluster.Settle();

        Assert.Contains("former keys of node3 wait", state.Explain("counter", lost)!.Obstacle, StringComparison.Ordinal);
        Assert.Contains(state.ListObstacles(), text => text.Contains("former keys of node3 wait", StringComparison.Ordinal));
        Assert.Null(state.Explain("counter", kept)!.Obstacle);
        Assert.False(request.IsCompleted);

        await PassUntilAsync(cluster, () => state.ListObstacles().IsEmpty);
        Assert.Null(state.Explain("counter", lost)!.Obstacle);
        await PassUntilAsync(cluster, () => request.IsCompleted);
        Assert.True((await request).IsReplied);

        string FindKey(MeshTestNode owner) =>
            Enumerable.Range(0, 100).Select(number => $"{number}").First(key => cluster.OwnerOf("counter", key) == owner);
    }

    [Fact]
    public async Task DrainRisk_ANodeIsSilent_WarnsForThatNodeAndDoesNotCountOnIt()
    {
        await using var cluster = await _test.StartAsync(2);
        var first = cluster.Nodes[0];
        await first.DrainAsync();
        Assert.Null(DrainRisk.Of(first.Services, "node2"));
        Assert.StartsWith("Quorum would be lost", DrainRisk.Of(first.Services, GetClientName(first)), StringComparison.Ordinal);

        cluster.Nodes[1].Kill();
        await PassUntilAsync(cluster, () => first.State.Peers.Any(peer => peer is { Node: "node2", Suspicion.IsSuspect: true }));

        Assert.StartsWith("node2 does not answer.", DrainRisk.Of(first.Services, "node2"), StringComparison.Ordinal);
        Assert.StartsWith("No node would remain", DrainRisk.Of(first.Services, GetClientName(first)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task DrainRisk_AllOtherNodesAreStillDraining_DoesNotCountOnThem()
    {
        await using var cluster = await _test.StartAsync(2);
        var first = cluster.Nodes[0];

        await Task.WhenAll(cluster.Nodes.Select(node => node.DrainAsync()));
        await PassUntilAsync(cluster, () => first.State.Peers.Any(peer => peer.IsDraining));

        Assert.StartsWith("No node would remain", DrainRisk.Of(first.Services, GetClientName(first)), StringComparison.Ordinal);
    }

    /// <summary>The node of the test's client is a further member, and the only voter.</summary>
    private static string GetClientName(MeshTestNode node) => node.State.View.Members.Single(member => member.Voter).Name;

    private static async Task PassUntilAsync(MeshTestCluster cluster, Func<bool> condition)
    {
        for (var step = 0; !condition(); step++)
        {
            Assert.True(step < 600, "The condition is false after 30 s.");
            await cluster.Pass(TimeSpan.FromMilliseconds(50));
        }
    }
}
