using Mesh.Hosting;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>Tests when the stored keys of a dead, frozen or starved replica move. All times are virtual.</summary>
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
        run.Victim.StarvePool();
        run.Load(seconds: 12);

        AssertAllAnswered(run, minSeconds: 1.5, maxSeconds: 3.5);
        Assert.All(run.ExplainVictimsKeys(), route => Assert.Contains("thread pool", route.Rule, StringComparison.Ordinal));
        Assert.Equal([run.Victim.Machine.Name], observer.Alarms.All.Single(alarm => alarm.Kind == StarvationAlarms.AlarmKind).Nodes.ToArray());

        run.Victim.FreePool();
        run.Callers.Except = null;
        run.Load(seconds: 3);
        Assert.All(run.ExplainVictimsKeys(), route => Assert.NotEqual(route.Owner, route.Chosen));
        run.Load(seconds: 3);

        AssertAllAnswered(run, minSeconds: 1.5, maxSeconds: 3.5);
        Assert.All(run.ExplainVictimsKeys(), route => Assert.Equal(route.Owner, route.Chosen));
        Assert.Empty(observer.Alarms.All.Concat(run.Victim.Runtime.Node.Alarms.All));
    });

    [Fact]
    public Task Starve_StandAsideIsOff_CallsFail() => SlowReplicaRun.CheckAsync(replicas: 3, mayStandAside: false, scenario: run =>
    {
        run.Victim.StarvePool();
        run.Load(seconds: 12);

        Assert.InRange(run.Callers.Unanswered, 20, run.Callers.Requests);
        Assert.Equal(StarvationAlarms.AlarmKind, Assert.Single(run.Victim.Runtime.State.Alarms).Kind);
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
        run.Victim.StarvePool();
        run.Load(seconds: 3);
        Assert.True(run.Victim.Runtime.Self.StandsAside);

        run.Cluster.Processes.ForEach(process => process.StarvePool());
        run.Pass(seconds: 5);

        Assert.DoesNotContain(run.Cluster.Processes, process => process.Runtime.Self.StandsAside);
    });

    [Fact]
    public Task Starve_AnotherReplicaIsKilled_TheLastReplicaServesAllKeys() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.Victim.StarvePool();
        run.Load(seconds: 3);
        run.Cluster.Kill(run.Cluster.Machines[1], restartAfter: TimeSpan.FromHours(1));
        run.Load(seconds: 5);

        AssertAllAnswered(run, minSeconds: 1.5, maxSeconds: 3.5);
    });

    [Fact]
    public Task Starve_ClusterRemovesTheReplica_ItExitsWithoutServingAgain() => SlowReplicaRun.CheckAsync(replicas: 3, run =>
    {
        run.Victim.StarvePool();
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

        Assert.Equal((false, true), (run.Victim.IsAlive, run.Victim.Runtime.Self.StandsAside));
    });

    private static void AssertAllAnswered(SlowReplicaRun run, double minSeconds, double maxSeconds)
    {
        Assert.Equal(0, run.Callers.Unanswered);
        Assert.InRange(run.Callers.Longest.TotalSeconds, minSeconds, maxSeconds);
    }
}
