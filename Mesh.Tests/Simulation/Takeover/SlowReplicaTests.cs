using Mesh.FailureDetection;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>Tests when the stored keys of a replica move that is dead or frozen, or cannot serve. All times are virtual.</summary>
public sealed class SlowReplicaTests
{
    [Fact]
    public Task Kill_PortRefusesConnections_KeysMoveAtOnce() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.Cluster.Kill(run.Victim.Machine, restartAfter: TimeSpan.FromHours(1));
        run.Load(seconds: 2);

        AssertAllAnswered(run, minSeconds: 0.02, maxSeconds: 0.4);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Silence_WithoutARefusal_KeysWaitForTheReadLease(bool isFrozen) => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        if (isFrozen)
        {
            run.Victim.Freeze();
        }
        else
        {
            run.Cluster.Vanish(run.Victim.Machine, restartAfter: TimeSpan.FromHours(1));
        }

        run.Load(seconds: 2);

        AssertAllAnswered(run, minSeconds: 1, maxSeconds: 2);
    });

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public Task Starve_OneReplica_ItsKeysMoveAndReturn(int replicas) => SlowReplicaRun.CheckAsync(replicas, run =>
    {
        var observer = run.Cluster.Processes[^1].Runtime.Node;
        run.StarveVictim();
        run.Load(seconds: 12);

        AssertAllAnswered(run, minSeconds: 1, maxSeconds: 2.5);
        Assert.All(run.ExplainVictimsKeys(), route => Assert.Contains("thread pool", route.Rule, StringComparison.Ordinal));
        Assert.Equal([run.Victim.Machine.Name], observer.Alarms.All.Single(alarm => alarm.Kind == StandAsideAlarms.StarvedKind).Nodes.ToArray());

        run.Victim.FreePool();
        run.Callers.Except = null;
        run.Load(seconds: 3);
        Assert.All(run.ExplainVictimsKeys(), route => Assert.NotEqual(route.Owner, route.Chosen));
        run.Load(seconds: 3);

        AssertAllAnswered(run, minSeconds: 1, maxSeconds: 2.5);
        Assert.All(run.ExplainVictimsKeys(), route => Assert.Equal(route.Owner, route.Chosen));
        Assert.Empty(observer.Alarms.All.Concat(run.Victim.Runtime.Node.Alarms.All));
    });

    [Fact]
    public Task Starve_StandAsideIsOff_CallsFail() => SlowReplicaRun.CheckAsync(replicas: 3, mayStandAside: false, scenario: run =>
    {
        run.StarveVictim();
        run.Load(seconds: 12);

        Assert.InRange(run.Callers.Unanswered, 20, run.Callers.Requests);
        Assert.Equal(StandAsideAlarms.StarvedKind, Assert.Single(run.Victim.Runtime.State.Alarms).Kind);
    });

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Starve_MostReplicasThatRecoverInTurn_NothingMoves(int starved) => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        var processes = run.Cluster.Processes[..starved];
        processes.ForEach(process => process.StarvePool());
        run.Load(seconds: 6);
        foreach (var process in processes)
        {
            process.FreePool();
            run.Pass(seconds: 1);
        }

        run.Load(seconds: 7);

        Assert.All(processes, process => Assert.Equal(0, process.Runtime.Plane.StandAside.Changes));
    });

    [Fact]
    public Task Starve_StandInsStarveToo_KeysReturn() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.StarveVictim();
        run.Load(seconds: 3);
        Assert.True(run.Victim.Runtime.Self.Status.StandsAside);

        run.Cluster.Processes.ForEach(process => process.StarvePool());
        run.Pass(seconds: 5);

        Assert.DoesNotContain(run.Cluster.Processes, process => process.Runtime.Self.Status.StandsAside);
    });

    [Fact]
    public Task Starve_AnotherReplicaIsKilled_TheLastReplicaServesAllKeys() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.StarveVictim();
        run.Load(seconds: 3);
        run.Cluster.Kill(run.Cluster.Machines[1], restartAfter: TimeSpan.FromHours(1));
        run.Load(seconds: 5);

        AssertAllAnswered(run, minSeconds: 1, maxSeconds: 2.5);
    });

    [Fact]
    public Task Starve_ClusterRemovesTheReplica_ItExitsWithoutServingAgain() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.StarveVictim();
        run.Load(seconds: 3);
        foreach (var peer in run.Cluster.Processes[1..])
        {
            peer.Schedule(TimeSpan.Zero, () =>
            {
                peer.Duties.OnRemoved(run.Victim.Identity);
                peer.Runtime.Links.All[run.Victim.Identity].Dispose();
            });
        }

        run.Pass(seconds: 1);

        Assert.Equal((false, true), (run.Victim.IsAlive, run.Victim.Runtime.Self.Status.StandsAside));
    });

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task SilenceStore_OneReplica_ItsKeysMoveAndReturn(int replicas) => SlowReplicaRun.CheckAsync(replicas, run =>
    {
        run.Callers.Except = null;
        run.SilenceStore(run.Victim, seconds: 14);
        run.Load(seconds: 12);
        AssertAside(run, "cannot reach the database");

        run.Load(seconds: 7);

        AssertAllAnswered(run, minSeconds: 1.5, maxSeconds: 5.5); // some methods read a collection, and hold their keys meanwhile
        AssertReturned(run);
    });

    [Fact]
    public Task SilenceStore_AllReplicasThatRecoverInTurn_NothingMoves() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        foreach (var (index, process) in run.Cluster.Processes.Index())
        {
            run.SilenceStore(process, seconds: 6 + index);
        }

        run.Load(seconds: 15);

        Assert.All(run.Cluster.Processes, process => Assert.Equal(0, process.Runtime.Plane.StandAside.Changes));
    });

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task SlowDownStore_OneReplica_ItsKeysMoveWithoutARepeatedRunAndReturn(int replicas) => SlowReplicaRun.CheckAsync(replicas, run =>
    {
        run.Callers.Except = null;
        run.Callers.OnlyDeposits = true; // reads adapt to a slow store through its health check, which the simulated store lacks
        run.SlowDownStore(run.Victim, latencySeconds: 1);
        run.Load(seconds: 6);
        AssertAside(run, "its connection to the database is slow");

        run.SlowDownStore(run.Victim, latencySeconds: 0);
        run.Load(seconds: 7);

        AssertAllAnswered(run, minSeconds: 1, maxSeconds: 5.5); // some methods read a collection, which costs further slow round trips
        Assert.Equal(0, run.DiscardedRuns);
        AssertReturned(run);
    });

    [Fact]
    public Task SlowDownStore_ClaimsAreOnTheirWay_TheirKeysAreHeld() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.SlowDownStore(run.Victim, latencySeconds: 1);
        run.LoadNewKeys(seconds: 4);
        for (var step = 0; step < 400 && !run.Victim.Runtime.Self.Status.StandsAside; step++)
        {
            run.Pass(seconds: 0.01);
        }

        var claiming = run.Victim.Runtime.Services.Keyed.Single().Claiming.Keys;
        Assert.NotEmpty(claiming);
        Assert.All(claiming, key => Assert.True(run.Victim.Runtime.Self.Status.Holds(Bank.BankNode.Service, key.Position)));
    });

    [Theory]
    [InlineData(1, 1)]
    [InlineData(0.6, 0.4)]
    public Task SlowDownStore_AllReplicas_NothingMoves(double victimsLatency, double othersLatency) => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.Cluster.Processes.ForEach(process => run.SlowDownStore(process, process == run.Victim ? victimsLatency : othersLatency));
        run.Pass(seconds: 10);
        foreach (var process in run.Cluster.Processes)
        {
            run.SlowDownStore(process, latencySeconds: 0);
            run.Pass(seconds: 1);
        }

        run.Load(seconds: 6);

        Assert.All(run.Cluster.Processes, process => Assert.Equal(0, process.Runtime.Plane.StandAside.Changes));
    });

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(5, false)]
    [InlineData(5, true)]
    public Task Cut_TwoReplicas_BothStandAsideWithoutARepeatedRunAndReturn(int replicas, bool isTwoWay) => SlowReplicaRun.CheckAsync(replicas, run =>
    {
        var (network, victim, peer) = (run.Cluster.Network, run.Victim, run.Cluster.Processes[1]);
        run.Callers.Except = null;
        network.Cut(peer.Machine.Index, victim.Machine.Index);
        if (isTwoWay)
        {
            network.Cut(victim.Machine.Index, peer.Machine.Index);
        }

        run.LoadWithoutStandIns(seconds: 6, victim, peer);
        Assert.Equal([victim, peer], run.Cluster.Processes.Where(process => process.Runtime.Self.Status.StandsAside));

        network.Heal(peer.Machine.Index, victim.Machine.Index);
        network.Heal(victim.Machine.Index, peer.Machine.Index);
        run.Load(seconds: 9);

        AssertAllAnswered(run, minSeconds: 2, maxSeconds: 4.5);
        Assert.Equal(0, run.DiscardedRuns);
        AssertReturned(run);
    });

    [Fact]
    public Task Freeze_OneReplicaThatContinues_NobodyStandsAside() => SlowReplicaRun.CheckAsync(replicas: 5, run =>
    {
        run.Victim.Freeze();
        run.Load(seconds: 3);
        run.Victim.Resume();
        run.Load(seconds: 5);

        Assert.All(run.Cluster.Processes, process => Assert.Equal(0, process.Runtime.Plane.StandAside.Changes));
    });

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public Task BlockPort_OneReplica_ItsKeysMoveAndReturn(int replicas) => SlowReplicaRun.CheckAsync(replicas, run =>
    {
        run.Callers.Except = null;
        run.Cluster.Network.BlockPort(run.Victim.Machine.Index);
        run.Load(seconds: 12);
        AssertAside(run, "cannot reach its data port");
        Assert.Contains(run.Cluster.Processes[^1].Runtime.Node.Alarms.All, alarm => alarm.Kind == StandAsideAlarms.PortKind);

        run.Cluster.Network.OpenPort(run.Victim.Machine.Index);
        run.Load(seconds: 7);

        AssertAllAnswered(run, minSeconds: 2, maxSeconds: 4.5);
        AssertReturned(run);
    });

    [Fact]
    public Task BlockPort_AllReplicas_NoneStandsAsideAndEachRaisesAlarms() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.Cluster.Processes.ForEach(process => run.Cluster.Network.BlockPort(process.Machine.Index));
        run.Load(seconds: 11);

        Assert.All(run.Cluster.Processes, process =>
        {
            Assert.Equal(0, process.Runtime.Plane.StandAside.Changes);
            Assert.Equal([StandAsideAlarms.PortKind, StandAsideAlarms.PortKind], process.Runtime.Node.Alarms.All.Select(alarm => alarm.Kind));
        });
    });

    private static void AssertAside(SlowReplicaRun run, string cause)
    {
        Assert.All(run.ExplainVictimsKeys(), route => Assert.Contains(cause, route.Rule, StringComparison.Ordinal));
        Assert.All(run.Cluster.Processes, process =>
        {
            var alarm = Assert.Single(process.Runtime.Node.Alarms.All, alarm => alarm.Kind == StandAsideAlarms.StandsAsideKind);
            Assert.Equal(run.Victim.Machine.Name, alarm.Subject);
            Assert.Contains(cause, alarm.Text, StringComparison.Ordinal);
        });
    }

    private static void AssertReturned(SlowReplicaRun run)
    {
        Assert.All(run.ExplainVictimsKeys(), route => Assert.Equal(route.Owner, route.Chosen));
        Assert.Empty(run.Cluster.Processes.SelectMany(process => process.Runtime.Node.Alarms.All));
    }

    private static void AssertAllAnswered(SlowReplicaRun run, double minSeconds, double maxSeconds)
    {
        Assert.Equal(0, run.Callers.Unanswered);
        Assert.InRange(run.Callers.Longest.TotalSeconds, minSeconds, maxSeconds);
    }
}
