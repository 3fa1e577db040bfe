using Akka.Cluster;
using Mesh.Membership;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Replicas;

/// <summary>Tests joins and removals among many replicas, in virtual time.</summary>
public sealed class LargeClusterTests(ITestOutputHelper output)
{
    [Fact]
    public void Kill_OthersOfAHundredFlap_RemovesOnlyTheDeadWithinThirtySeconds() =>
        SeedRange.FromEnvironment(new(2, 2)).Check(RunHundred, output);

    [Fact]
    public void OneSeed() => SeedRange.Replay(RunHundred, output);

    [Fact]
    public void Kill_OthersFlapWithoutTheSafeguard_LeavesADeadMember()
    {
        var verdict = new FlappingRun(seed: 1, replicas: 40, Safeguards.All.Without(Safeguard.RemoveDeadMembers)).Run();

        Assert.Contains(verdict.Broken, broken => broken.StartsWith("a dead replica", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Kill_AnotherMemberIsAlwaysUnreachable_MarksOnlyTheDeadAsDown()
    {
        var world = new ReplicaWorld();
        var nodes = await world.StartClusterAsync(nodes: 12);
        world.Kill(nodes[^1]);

        for (var next = 3; next < 10; next++)
        {
            (nodes[next - 3].IsPaused, nodes[next].IsPaused) = (false, true);
            await world.RunAsync(seconds: 3);
        }

        Assert.Equal(nodes[^1].Member.Node, Assert.Single(nodes[0].View.Members, member => member.Status == MemberStatus.Down).Node);
        Assert.Empty(world.Exits);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void DeadMembers_UnreachableWithoutARow_AreThoseThatAnswerNoPings(bool answersPings, int dead)
    {
        var view = MeshView.Empty with { Self = Members.Of("a"), Members = [Members.Of("a"), Members.Of("b", reachable: false)] };
        var listing = new NodeListing(new("a", "a:4053", "cluster", []), []) { ReadableFor = TimeSpan.FromMinutes(1) };
        var rule = new DeadMembers(MembershipModel.StableAfter, _ => !answersPings);

        Assert.Empty(rule.Find(view, listing, TimeSpan.Zero));
        Assert.Equal(dead, rule.Find(view, listing, rule.Limit).Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_ManyAtOnce_JoinFourAtATime(bool hasSafeguard)
    {
        var world = new ReplicaWorld(hasSafeguard ? Safeguards.All : Safeguards.All.Without(Safeguard.PaceJoins));
        await world.StartClusterAsync(nodes: 3);
        SimReplica[] added = [.. Enumerable.Range(0, 30).Select(_ => world.Start())];
        var mostJoining = 0;

        for (var tick = 0; tick < 80; tick++)
        {
            await world.RunAsync(ReplicaBootstrap.TickInterval.TotalSeconds);
            mostJoining = Math.Max(mostJoining, added.Count(node => node.ClusterId is not null && !node.IsUp));
        }

        Assert.Equal([33], world.ClusterSizes);
        Assert.Equal(hasSafeguard ? ReplicaAdmission.MaxJoiners : added.Length, mostJoining);
    }

    [Fact]
    public async Task Start_NodesAheadAreKilledOrCutOff_StillJoins()
    {
        var world = new ReplicaWorld();
        await world.StartClusterAsync(nodes: 8);
        SimReplica[] ahead = [.. Enumerable.Range(0, 8).Select(_ => world.Start())];
        world.IsPartitioned = (one, other) => (one is > 8 and <= 16) != (other is > 8 and <= 16);
        var last = world.Start();
        await world.RunAsync(seconds: 3);
        Assert.Equal(ReplicaAdmission.NotYourTurn, last.WaitsFor);

        world.Kill(ahead[..4]);
        await world.RunAsync(seconds: 50);

        Assert.Equal([9, 4], world.ClusterSizes);
        Assert.Empty(world.Exits);
    }

    [Fact]
    public async Task Start_BesideManyMembers_AsksOnlyThree()
    {
        var world = new ReplicaWorld();
        await world.StartClusterAsync(nodes: 20);

        var node = world.Start();
        await world.RunAsync(seconds: 5);

        Assert.True(node.IsUp);
        Assert.Equal(3, node.Asked.Count);
    }

    [Fact]
    public async Task Join_TheClusterWaitsForAnUnreachableMember_DoesNotGiveUp()
    {
        var world = new ReplicaWorld();
        var nodes = await world.StartClusterAsync(nodes: 4);

        // The leader is cut off, so the new node is admitted before any node has noticed, and cannot become Up.
        world.IsPartitioned = (one, other) => (one == 1) != (other == 1);
        var node = world.Start();
        await world.RunAsync(seconds: 28);
        Assert.Equal(MemberStatus.Joining, node.View.Self?.Status);

        world.IsPartitioned = (_, _) => false;
        await world.RunAsync(seconds: 5);
        Assert.Equal([nodes.Length + 1], world.ClusterSizes);
        Assert.Empty(world.Exits);
    }

    private Verdict RunHundred(ulong seed)
    {
        var verdict = new FlappingRun(seed, replicas: 100, Safeguards.All).Run();
        output.WriteLine($"seed {seed}: {string.Join("; ", verdict.Log)}");
        return verdict;
    }
}
