using Mesh.Keys;

namespace Mesh.Tests.Simulation.Replicas;

/// <summary>
/// Tests how replicas find each other, in virtual time. A theory runs its scenario with a safeguard, and again without the safeguard.
/// </summary>
public sealed class ReplicaRuleTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_ManyAtOnce_FormOneClusterWithoutRestarts(bool hasSafeguard)
    {
        var world = CreateWorld(Safeguard.WaitForNodesAhead, hasSafeguard);

        await world.StartClusterAsync(nodes: 50);

        Assert.Equal(hasSafeguard, world is { ClusterSizes: [50], Exits: [] });
    }

    [Fact]
    public async Task Listing_HasGaps_InvalidatesKeysAfterAPauseButNotForASlowDatabase()
    {
        var world = new ReplicaWorld();
        var node = (await world.StartClusterAsync(nodes: 1))[0];
        var generation = node.Sharing.Status.Generation;

        node.Table.OnList = () => world.Clock.Advance(TimeSpan.FromSeconds(2.5));
        await world.RunAsync(seconds: 5);
        Assert.Equal(generation, node.Sharing.Status.Generation);

        world.Clock.Advance(TimeSpan.FromSeconds(10));
        await world.RunAsync(seconds: 1);
        Assert.NotEqual(generation, node.Sharing.Status.Generation);
    }

    [Fact]
    public async Task Start_NoOtherRow_FormsAClusterAfterTheFirstListing()
    {
        var world = new ReplicaWorld();
        var node = world.Start();

        await world.RunAsync(seconds: 0.25);

        Assert.NotNull(node.ClusterId);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_OlderRowAppearsAfterASlowNodeFoundItselfAlone_FormsOneCluster(bool hasSafeguard)
    {
        var world = CreateWorld(Safeguard.AskSimultaneousNodes, hasSafeguard);
        var younger = world.Start();
        world.Start().Table.CommitsLate = true;
        await world.RunAsync(seconds: 0.25);

        younger.IsPaused = true;
        await world.RunAsync(seconds: 3);
        younger.IsPaused = false;
        await world.RunAsync(seconds: 30);

        Assert.Equal([2], world.ClusterSizes);
        Assert.Equal(hasSafeguard, world.Exits.Count == 0);
    }

    [Fact]
    public async Task Start_DuringAFailoverThatLosesAllRows_JoinsTheRunningCluster()
    {
        var world = new ReplicaWorld();
        var empty = world.Database.Copy();
        var members = await world.StartClusterAsync(nodes: 2);
        var node = world.Start();
        node.Table.IsDown = true;
        await world.RunAsync(seconds: 1);

        world.Database.Restore(empty);
        node.Table.IsDown = false;
        await world.RunAsync(seconds: 30);

        Assert.Equal(members[0].ClusterId, node.ClusterId);
        Assert.Empty(world.Exits);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(120)]
    public async Task Start_AdmittingMemberDiesBeforeItsGossip_RestartsAfterAMinuteWithoutOutage(int outageSeconds)
    {
        var world = new ReplicaWorld();
        var members = await world.StartClusterAsync(nodes: 3);
        var node = world.Start();
        for (var tick = 0; tick < 40 && node.ClusterId is null; tick++)
        {
            await world.RunAsync(seconds: 0.25);
        }

        world.Kill(members[0]);
        world.Database.IsDown = true;
        await world.RunAsync(outageSeconds);
        world.Database.IsDown = false;
        await world.RunAsync(seconds: 55);
        Assert.Equal([2, 0], world.ClusterSizes);
        Assert.Empty(world.Exits);

        await world.RunAsync(seconds: 30);
        Assert.Equal([3], world.ClusterSizes);
        Assert.Contains("give-up-after", Assert.Single(world.Exits), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Start_AllNodesWereKilled_WaitsFiveSecondsForTheirRows()
    {
        var world = new ReplicaWorld();
        world.Kill(await world.StartClusterAsync(nodes: 3));
        await world.RunAsync(seconds: 5);

        world.Start();
        world.Start();
        await world.RunAsync(seconds: 5);
        Assert.Equal([0, 0], world.ClusterSizes);

        await world.RunAsync(seconds: 4);
        Assert.Equal([2], world.ClusterSizes);
    }

    [Fact]
    public async Task Start_AllNodesStoppedCleanly_IsUpAfterTwoSeconds()
    {
        var world = new ReplicaWorld();
        Array.ForEach(await world.StartClusterAsync(nodes: 3), node => node.Stop());
        await world.RunAsync(seconds: 10);

        world.Start();
        await world.RunAsync(seconds: 2);

        Assert.Equal([1], world.ClusterSizes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_AfterALongOutageBeforeMembersReconnect_JoinsTheirCluster(bool hasSafeguard)
    {
        var world = CreateWorld(Safeguard.WaitUntilSettled, hasSafeguard);
        var members = await world.StartClusterAsync(nodes: 2);
        Array.ForEach(members, node => node.Table.IsDown = true);
        await world.RunAsync(seconds: 120);

        world.Start();
        await world.RunAsync(seconds: 3);
        Array.ForEach(members, node => node.Table.IsDown = false);
        await world.RunAsync(seconds: 30);

        Assert.Equal([3], world.ClusterSizes);
        Assert.Equal(hasSafeguard, world.Exits.Count == 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_OnACopyOfTheDatabase_DoesNotJoinTheOriginalCluster(bool hasSafeguard)
    {
        var world = CreateWorld(Safeguard.TrustOnlyListedNodes, hasSafeguard);
        await world.StartClusterAsync(nodes: 2);

        world.Start(world.Database.Copy());
        await world.RunAsync(seconds: 10);

        Assert.Equal(hasSafeguard ? [2, 1] : [3], world.ClusterSizes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Kill_NewNodesKeepCrashing_DoNotDelayTheRemoval(bool hasSafeguard)
    {
        var safeguards = Safeguards.All.Without(Safeguard.RemoveDeadMembers).Without(Safeguard.PaceJoins);
        var world = new ReplicaWorld(hasSafeguard ? safeguards : safeguards.Without(Safeguard.AdmitOnlyWhenStable));
        var nodes = await world.StartClusterAsync(nodes: 3);
        world.Kill(nodes[2]);
        await world.RunAsync(seconds: 4);

        for (var start = 0; start < 10; start++)
        {
            var crashing = world.Start();
            await world.RunAsync(seconds: 2.5);
            world.Kill(crashing);
        }

        Assert.Equal(hasSafeguard, nodes[0].View.Members.All(member => member.Node != nodes[2].Member.Node));
    }

    [Fact]
    public async Task Kill_AllButOne_TheSurvivorKeepsRunningAndAdmitsNewNodes()
    {
        var world = new ReplicaWorld();
        var nodes = await world.StartClusterAsync(nodes: 20);

        world.Kill(nodes[..^1]);
        world.Start();
        await world.RunAsync(seconds: 15);

        Assert.Equal([2], world.ClusterSizes);
        Assert.Empty(world.Exits);
    }

    [Fact]
    public async Task Partition_Lasts_OnlyTheSmallerSideRestarts()
    {
        var world = new ReplicaWorld();
        var nodes = await world.StartClusterAsync(nodes: 5);

        world.IsPartitioned = (one, other) => (one <= 2) != (other <= 2);
        await world.RunAsync(seconds: 90);

        Assert.Equal([3, 2], world.ClusterSizes);
        Assert.Equal(nodes[2..], nodes.Intersect(world.Running));
        Assert.Equal(2, world.Exits.Count);
    }

    [Theory]
    [InlineData(1, 2, true)]
    [InlineData(1, 3, true)]
    [InlineData(2, 3, true)]
    [InlineData(1, 2, false)]
    [InlineData(2, 3, false)]
    public async Task Partition_BetweenTwoOfThreeForEightSeconds_EndsNoNode(int first, int second, bool hasSafeguard)
    {
        // Linux retransmits 7.4 s and 13.8 s after the first loss, so the connections stay silent long after the repair.
        const double SilentSeconds = 14;
        var world = CreateWorld(Safeguard.WaitForRunningMembers, hasSafeguard);
        var nodes = await world.StartClusterAsync(nodes: 3);

        for (var partition = 0; partition < 2; partition++)
        {
            world.IsPartitioned = (one, other) => (one, other) == (first, second) || (other, one) == (first, second);
            await world.RunAsync(SilentSeconds);
            world.IsPartitioned = (_, _) => false;
            await world.RunAsync(seconds: 30);
        }

        Assert.Equal([3], world.ClusterSizes);
        Assert.Equal(hasSafeguard ? [] : [first, second], nodes.Except(world.Running).Select(node => node.Host));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Partition_TwiceWithinOneRetransmissionPause_EndsNoNode(bool isolatesNode)
    {
        // Two partitions of 8 s, 5 s apart: the first retransmission that arrives is the one after 28 s.
        var world = new ReplicaWorld();
        var nodes = await world.StartClusterAsync(nodes: 3);

        world.IsPartitioned = (one, other) => isolatesNode ? (one == 1) != (other == 1) : one + other == 3;
        await world.RunAsync(seconds: 28);
        world.IsPartitioned = (_, _) => false;
        await world.RunAsync(seconds: 30);

        Assert.Equal([3], world.ClusterSizes);
        Assert.Empty(nodes.Except(world.Running));
    }

    [Fact]
    public async Task Partition_BetweenTwoOfThreeLasts_EndsThoseTwoAfterTheDelay()
    {
        var world = new ReplicaWorld();
        var nodes = await world.StartClusterAsync(nodes: 3);

        world.IsPartitioned = (one, other) => one + other == 3;
        await world.RunAsync(seconds: 42);

        Assert.Equal([nodes[2]], nodes.Intersect(world.Running));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Partition_BothSidesHaveRemovedEachOther_EndsWithOneCluster(bool hasSafeguard)
    {
        var world = CreateWorld(Safeguard.KeepLargestSide, hasSafeguard);
        var nodes = await world.StartClusterAsync(nodes: 2);
        world.IsPartitioned = (_, _) => true;
        foreach (var paused in nodes)
        {
            paused.IsPaused = true;
            await world.RunAsync(seconds: 20);
            paused.IsPaused = false;
        }

        world.IsPartitioned = (_, _) => false;
        await world.RunAsync(seconds: 30);

        Assert.Equal(hasSafeguard ? [2] : [1, 1], world.ClusterSizes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Partition_FromTheStart_RaisesAnAlarmAndMergesAfterTheRepair(bool hasSafeguard)
    {
        var world = CreateWorld(Safeguard.MergeClusters, hasSafeguard);
        await StartTwoClustersAsync(world);
        Assert.All(world.Running, node => Assert.Equal(SharingMonitor.MultipleClustersAlarm, Assert.Single(node.Context.Alarms.All).Kind));
        Assert.Empty(world.Exits);

        world.IsPartitioned = (_, _) => false;
        await world.RunAsync(seconds: 20);

        Assert.Equal(hasSafeguard ? [3] : [2, 1], world.ClusterSizes);
        Assert.All(world.Running, node => Assert.Equal(hasSafeguard, node.Context.Alarms.All.IsEmpty));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TwoClusters_OnlyTheLargerOneRunsMessagesAndReminders(bool hasSafeguard)
    {
        var world = CreateWorld(Safeguard.OneClusterRunsMessages, hasSafeguard);

        await StartTwoClustersAsync(world);

        Assert.Equal([!hasSafeguard, true, true], world.Running.Select(node => node.Sharing.RunsMail(SimReplica.Service)));
    }

    [Fact]
    public async Task Outage_WithAKill_RemovesTheDeadNodeAfterwardsAndNoOther()
    {
        var world = new ReplicaWorld();
        var nodes = await world.StartClusterAsync(nodes: 3);

        world.Database.IsDown = true;
        world.Kill(nodes[0]);
        await world.RunAsync(seconds: 120);
        world.Database.IsDown = false;
        await world.RunAsync(seconds: 15);

        Assert.Equal([2], world.ClusterSizes);
        Assert.Empty(world.Exits);
    }

    [Fact]
    public async Task Restore_EmptiesTheTable_ChangesNothing()
    {
        var world = new ReplicaWorld();
        var empty = world.Database.Copy();
        await world.StartClusterAsync(nodes: 3);

        world.Database.Restore(empty);
        await world.RunAsync(seconds: 30);

        Assert.Equal([3], world.ClusterSizes);
        Assert.Equal(3, (await world.Database.ListAsync()).Count);
        Assert.Empty(world.Exits);
    }

    [Fact]
    public async Task CalmCluster_WritesEachRowEveryTenSeconds()
    {
        var world = new ReplicaWorld();
        var node = (await world.StartClusterAsync(nodes: 3))[0];
        var before = node.Table.Writes;

        await world.RunAsync(seconds: 600);

        Assert.Equal(60, node.Table.Writes - before);
    }

    private static ReplicaWorld CreateWorld(Safeguard safeguard, bool hasSafeguard) =>
        new(hasSafeguard ? Safeguards.All : Safeguards.All.Without(safeguard));

    /// <summary>Starts one node, and two younger nodes that cannot reach it.</summary>
    private static async Task StartTwoClustersAsync(ReplicaWorld world)
    {
        world.IsPartitioned = (one, other) => (one == 1) != (other == 1);
        await world.StartClusterAsync(nodes: 3);
        await world.RunAsync(seconds: 30);
    }
}
